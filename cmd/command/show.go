package command

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/cli/settings"
	"lightcone/cmd/internal/scenarios/asfile"
	"lightcone/cmd/internal/scenarios/starterhunt"
	"lightcone/experiments/scenario"
	"lightcone/internal/files/atomicfile"
)

// showing holds the flags of show.
type showing struct {
	out    string
	set    []string
	expand bool
	hunt   bool
	also   []string
}

func (c *command) show() *cobra.Command {
	var f showing
	cmd := &cobra.Command{
		Use:   "show SCENARIO",
		Short: "Print the scenario of a protocol or a study, as a starting point for your own",
		Long: `Print the YAML of a protocol's starter, of a built-in scenario (lightcone list) or of a file. The flags that change the scenario
are written into it, so the result gives the same run as they do.

A copy of a study has the same metrics as the original, whatever you name it. If the scenario has the key study, keep it: it
selects the study's own metrics, checks and plots.

With --out, write the scenario and its data files to a folder. Existing files are never replaced.`,
		Example: `  lightcone show raft --nodes 5 --crash leader > mine.yaml
  lightcone show raft --network wan --expand
  lightcone show trace-replay --out mine`,
		Args: cli.ExactArgs(1, "1: a protocol, a built-in scenario or a file"),
		RunE: func(_ *cobra.Command, args []string) error { return c.showScenario(args[0], f) },
	}
	cmd.Flags().StringVarP(&f.out, "out", "o", "", "folder for scenario.yaml and its data files (default: print the scenario)")
	cmd.Flags().StringArrayVar(&f.set, "set", nil, "override a scenario value: --set network.loss=0.1 (repeatable)")
	cmd.Flags().BoolVar(&f.expand, "expand", false, "write the short forms, such as clients: 3, in full")
	cmd.Flags().BoolVar(&f.hunt, "hunt", false, "print a starter with the faults that lightcone hunt adds to it; --also implies it")
	addAlsoFlag(cmd, &f.also)
	return cmd
}

func (c *command) showScenario(name string, f showing) error {
	text, data, err := c.shown(name, f)
	if err != nil {
		return err
	}
	if f.out != "" {
		source := scenario.Attachment{Name: scenario.Declared, Text: text}
		return c.writeCopy(f.out, append([]scenario.Attachment{source}, data...))
	}
	for _, file := range data {
		fmt.Fprintf(c.Err, "note: the scenario reads %s; to get a copy of both, run %s --out FOLDER\n", file.Name, c.CommandOn("show", name))
	}
	_, err = fmt.Fprint(c.Out, text)
	return err
}

// shown returns the text of a scenario with the flags written in, and the data files that it reads.
func (c *command) shown(name string, f showing) (text string, data []scenario.Attachment, err error) {
	isHunt := f.hunt || f.also != nil
	isUnchanged := len(f.set) == 0 && !f.expand && !isHunt
	_, notOnDisk := os.Stat(name) // Open knows when the user's file wins
	if study, ok := c.Catalog.Study(name); ok && isUnchanged && c.Protocol == "" && notOnDisk != nil {
		data, err = c.dataFilesOf(study)
		return string(study.Scenario()), data, err
	}
	s, _, err := c.Catalog.Open(name, f.set...)
	if err != nil {
		if starter, missing := c.Catalog.Starter(name); missing == nil && isUnchanged && !cli.HasScenario(name) {
			return starter, nil, nil // it needs the user's files
		}
		return "", nil, err
	}
	if isUnchanged {
		text, err = asfile.Text(s, false)
		return text, asfile.Files(s), err
	}
	if isHunt {
		if !getsFaults(s) {
			return "", nil, fmt.Errorf("lightcone: a hunt adds no faults to %s, want a starter without faults of your own; name a protocol, or omit --hunt", name)
		}
		if s, _, err = starterhunt.Of(s, f.also); err != nil {
			return "", nil, err
		}
	}
	settings.WarnOfSetup(c.Env, s)
	for _, warning := range s.SetInVain() {
		fmt.Fprintln(c.Err, c.Wrapped("warning: "+warning))
	}
	text, err = asfile.Text(s, f.expand)
	return text, asfile.Files(s), err
}

// dataFilesOf returns the data files that a study's scenario reads.
func (c *command) dataFilesOf(study scenario.Study) ([]scenario.Attachment, error) {
	attached, ok := study.(scenario.Attached)
	if !ok {
		return nil, nil
	}
	s, err := c.Catalog.ReadIn(attached.Files(), study.Name()+".yaml", study.Scenario())
	if err != nil {
		return nil, err
	}
	return asfile.Files(s), nil
}

// writeCopy writes files to a folder. It writes none if any of them exists, since the user may have edited that file.
func (c *command) writeCopy(folder string, files []scenario.Attachment) error {
	for _, f := range files {
		path := filepath.Join(folder, f.Name)
		if _, err := os.Lstat(path); err == nil {
			return fmt.Errorf("lightcone: %s already exists; remove it, or give --out another folder", path)
		}
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return fmt.Errorf("lightcone: %w; give --out another folder", err)
	}
	var written []string
	for _, f := range files {
		path := filepath.Join(folder, f.Name)
		if err := atomicfile.Write(path, []byte(f.Text), 0o644); err != nil {
			for _, path := range written { // they would block the next attempt
				_ = os.Remove(path)
			}
			return fmt.Errorf("lightcone: %s cannot be written: %w; give --out another folder", path, err)
		}
		written = append(written, path)
	}
	for _, path := range written {
		fmt.Fprintln(c.Out, "wrote", path)
	}
	return nil
}
