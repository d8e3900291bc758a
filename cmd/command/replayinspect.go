package command

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/realcode/programs"
	"lightcone/sim/trace"
)

// inspectFlags holds the flags of replay that look inside the run.
type inspectFlags struct {
	out   string
	at    int
	node  string
	debug bool
}

func (f *inspectFlags) flags(cmd *cobra.Command) {
	cmd.Flags().StringVarP(&f.out, "out", "o", "", "write all files of the run to this directory, with the merged log "+programs.TimelineFile)
	cmd.Flags().IntVar(&f.at, "at", 0, "with programs: show and save a node's stacks and files at this line of "+programs.TimelineFile)
	cmd.Flags().StringVar(&f.node, "node", "", "with --at: the host to inspect (default: that of the line)")
	cmd.Flags().BoolVar(&f.debug, "debug", false, "with --at: print the command that stops there in Delve")
}

// check validates the flags before the run of a repro.
func (f *inspectFlags) check(cmd *cobra.Command, repro string) error {
	switch given := cmd.Flags().Changed; {
	case given("at") && f.at < 1:
		return fmt.Errorf("lightcone: --at is %d, want a line of %s, counting from 1", f.at, programs.TimelineFile)
	case given("at") && given("json"):
		return errors.New("lightcone: --at has no JSON form; leave out --json")
	case !given("at") && (f.debug || f.node != ""):
		return fmt.Errorf("lightcone: --debug and --node need --at with a line of %s, which --out writes", programs.TimelineFile)
	case f.out == "":
		return nil
	case sameFolder(f.out, filepath.Dir(repro)):
		return fmt.Errorf("lightcone: --out is %s, which would replace the repro; want another directory", f.out)
	}
	return cli.CanSave(f.out, resultdir.Run)
}

func sameFolder(a, b string) bool {
	first, errFirst := os.Stat(a)
	second, errSecond := os.Stat(b)
	return errFirst == nil && errSecond == nil && os.SameFile(first, second)
}

// saveReplayed writes the files of a replayed run if --out asks for them, and returns their paths.
func (c *command) saveReplayed(f inspectFlags, o *scenario.Outcome) ([]string, error) {
	if f.out == "" {
		return nil, nil
	}
	files, err := replayedFiles(o)
	if err != nil {
		return nil, err
	}
	return cli.Paths(f.out, files), c.Save(f.out, files)
}

// replayedFiles returns the files of a run. The transcript serves as the timeline of a run without programs.
func replayedFiles(o *scenario.Outcome) ([]result.File, error) {
	if slices.Contains(result.Names(o.Files), programs.TimelineFile) {
		return o.ResultFiles()
	}
	var transcript bytes.Buffer
	if err := trace.Write(&transcript, o.Trace, "transcript", trace.Options{Names: o.Picture.Names, Marks: o.Picture.Marks}); err != nil {
		return nil, err
	}
	o.Files = append(o.Files, result.File{Name: programs.TimelineFile, Data: transcript.Bytes()})
	return o.ResultFiles()
}

// printSaved says where to start reading the files of --out.
func (c *command) printSaved(f inspectFlags, o *scenario.Outcome, repro string) {
	if f.out == "" {
		return
	}
	page := "report.html"
	if slices.Contains(result.Names(o.Files), runreport.PageFile) {
		page = runreport.PageFile
	}
	fmt.Fprintf(c.Out, "open: %s\n", filepath.Join(f.out, page))
	fmt.Fprintf(c.Out, "merged log: %s\n", filepath.Join(f.out, programs.TimelineFile))
	if o.Plan.Scenario.Protocol == programs.Name {
		fmt.Fprintf(c.Out, "stacks and files at one of its lines: %s --at LINE\n", c.CommandOn("replay", repro))
	}
}

// inspect serves --at. It saves the node's state together with the files of the run.
func (c *command) inspect(f inspectFlags, r *scenario.Repro, o *scenario.Outcome) error {
	dir := cmp.Or(f.out, filepath.Join("out", fmt.Sprintf("%s-%d-line-%d", o.Plan.Scenario.Name, o.Plan.Seed, f.at)))
	summary, state, err := programs.Inspection{Line: f.at, Node: f.node, Debug: f.debug, Dir: dir}.Run(o)
	if err != nil {
		return err
	}
	files, err := o.ResultFiles()
	if err != nil {
		return err
	}
	if files, err = result.Extend(files, state); err != nil {
		return err
	}
	if dir, err = c.SaveBy(resultdir.Rule{}, dir, files); err != nil {
		return err
	}
	c.noteOtherRun(r, o)
	c.finish(o)
	fmt.Fprintf(c.Out, "%smerged log: %s\n", summary, filepath.Join(dir, programs.TimelineFile))
	return nil
}
