package importing

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/input/document"
	"lightcone/internal/services/infer"
	"lightcone/internal/services/spans"
)

// Command returns the command import.
func Command(env *cli.Env) *cobra.Command {
	c := &command{env}
	var f importFlags
	cmd := &cobra.Command{
		Use:   "import TRACES...",
		Short: "Build a scenario of services from distributed traces",
		Long: `Read traces, write a scenario with the services, calls, times, errors and load that they show, and run it to compare the
measured latencies with the simulated ones. TRACES is a file, a folder, or - for stdin. The formats are OTLP JSON and JSON Lines
(also Tempo's), Jaeger JSON and Zipkin v2 JSON, with or without gzip.

Traces do not show workers or health checks. They show fallbacks, retries and timeouts only where a call failed, and often not the
instances or the sampling rate. Give these as flags, or the scenario marks them as assumed. lightcone stress then says which of the
assumptions matter most. The exit code is 4 if the scenario does not reproduce the measured latencies.`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cli.ExactArgs(1, "1 or more: files or folders of traces, or - for stdin")(cmd, args)
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			options, err := f.options(cmd)
			if err != nil {
				return cli.Usage(cmd, err)
			}
			return c.runImport(cmd.InOrStdin(), args, f, options)
		},
	}
	f.flags(cmd)
	return cmd
}

func (c *command) runImport(stdin io.Reader, names []string, f importFlags, options infer.Options) error {
	if err := f.checkOutput(names); err != nil { // fail before the import, not after it
		return err
	}
	cli.SetGCPercent(cli.GarbageOfBig)
	set, err := spans.Load(names, stdin)
	if err != nil {
		return err
	}
	model, err := infer.Infer(set, options)
	if err != nil {
		return errors.New("lightcone: " + strings.ReplaceAll(err.Error(), "\n", "\nlightcone: "))
	}
	cli.SetGCPercent(cli.GarbageUsual)
	text := model.YAML()
	if len(text) > document.MaxSize {
		return fmt.Errorf("lightcone: the scenario would have %d kB, want at most %d: lower --endpoints", len(text)/1000, document.MaxSize/1000)
	}
	s, err := c.Catalog.Read(f.out, text)
	if err != nil {
		return fmt.Errorf("lightcone: the traces and flags give an invalid scenario, so nothing was written:\n%w", err)
	}
	r := importReport{Model: model, file: f.out, again: c.Invocation, verbose: f.verbose}
	if r.comparisons, err = model.Compare(s, f.seed); err != nil {
		return err
	}
	if r.isRefuted() {
		c.Code = cli.ExitUndecided
	}
	out := c.Out
	if f.out == "-" {
		_, err = c.Out.Write(text)
		out = c.Err
	} else {
		err = cli.SaveFile(f.out, text)
	}
	if err != nil {
		return err
	}
	if f.json {
		_, err = out.Write(r.json())
		return err
	}
	r.print(out)
	return nil
}

// checkOutput refuses to replace a file unless --force is given, and never replaces an input.
func (f importFlags) checkOutput(inputs []string) error {
	out, err := os.Stat(f.out)
	switch {
	case f.out == "-" || errors.Is(err, os.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("lightcone: %s cannot be written: %w", f.out, errors.Unwrap(err))
	case !out.Mode().IsRegular():
		return fmt.Errorf("lightcone: --out is %s, which is not a regular file, want a name such as shop.yaml, or - for stdout", f.out)
	}
	for _, name := range inputs {
		if in, err := os.Stat(name); err == nil && os.SameFile(in, out) {
			return fmt.Errorf("lightcone: --out is the input %s, want another name, such as shop.yaml", name)
		}
	}
	if !f.force {
		return fmt.Errorf("lightcone: %s exists, want another name with --out, or --force to replace it", f.out)
	}
	return nil
}
