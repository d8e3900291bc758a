package check

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/internal/files/outfile"
	"lightcone/internal/files/resultdir"
	"lightcone/sim/check"
	"lightcone/sim/check/txn"
)

// checkFlags holds the flags of check.
type checkFlags struct {
	model   string
	initial string
	checks  []string
	out     string
	convert string
	budget  int64
	json    bool

	consistency []string
	isolation   []txn.Model // consistency, parsed
	total       int64
	negative    bool
	foreign     bool
	empty       bool

	given func(flag string) bool
}

// Command returns the command check.
func Command(env *cli.Env) *cobra.Command {
	c := &command{env}
	var q checkFlags
	cmd := &cobra.Command{
		Use:   "check HISTORY...",
		Short: "Check recorded client histories for linearizability or another consistency model",
		Long: `Check histories of client operations: each request, its response, and their times. A file can be the history.jsonl of a run;
the EDN, JSON or log of a Jepsen test; porcupine operations as JSON; or a table with named columns (client, operation, key,
value, result, invoke, return, outcome). - is standard input. If requests and responses are on separate lines, the order
of those lines is used, whatever their times.

Models of objects, which are checked for linearizability or for --checks:
` + modelList() + `
Models of Jepsen and Maelstrom workloads, for histories in EDN or JSON:
` + recordedWorkloadList() + `
Exit codes: 0 all checks pass; 1 a check is violated; 2 a file cannot be read; 4 a check is undecided. With several files,
1 takes precedence over 2, and 2 over 4.`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cli.Usage(cmd, errors.New("lightcone: check has no arguments, want history files, or - for standard input"))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			q.given = cmd.Flags().Changed
			if err := q.check(len(args)); err != nil {
				return cli.Usage(cmd, err)
			}
			return c.checkFiles(cmd.InOrStdin(), args, q)
		},
	}
	cmd.Flags().StringVar(&q.model, "model", "", "data type or workload that the clients used (default: inferred from the operations)")
	cmd.Flags().StringVar(&q.initial, "initial", "", "initial state: a value, a number, or a list of elements such as 1,2 (default: empty)")
	cmd.Flags().StringSliceVar(&q.checks, "checks", []string{"linearizable"}, "consistency models to check, for a register or map (lightcone list checks)")
	cmd.Flags().StringSliceVar(&q.consistency, "consistency-models", []string{string(txn.StrictSerializable)}, "consistency models for transactions, each with its own verdict, such as read-committed, snapshot-isolation or serializable")
	cmd.Flags().Int64Var(&q.total, "total-amount", 0, "sum of all balances, for bank (default: the sum that was read before the first transfer)")
	cmd.Flags().BoolVar(&q.foreign, "allow-foreign-writes", false, "allow reads of values that no transaction in the history wrote, as Elle does; such reads are only partly checked")
	cmd.Flags().BoolVar(&q.empty, "starts-empty", false, "report every read of a value that no transaction wrote, even if it could be a register's initial value")
	cmd.Flags().BoolVar(&q.negative, "allow-negative-balances", false, "allow overdrawn accounts, for bank")
	cmd.Flags().StringVarP(&q.out, "out", "o", "", "directory for counterexamples, as text and as diagrams")
	cmd.Flags().StringVar(&q.convert, "convert", "", "write the history to this file, in the format of its extension: .jsonl, .edn (Jepsen) or .csv")
	cmd.Flags().Int64Var(&q.budget, "budget", check.DefaultBudget, "maximum number of steps in a search; for transactions, the default is 20 million plus 1000 for each")
	cmd.Flags().BoolVar(&q.json, "json", false, "print the result as JSON")
	return cmd
}

func modelList() string {
	var b strings.Builder
	for _, m := range check.Models() {
		fmt.Fprintf(&b, "  %-9s %s\n", m.Name, m.About)
	}
	return b.String() + "\ncas-register, lin-kv and mutex are other names for register, map and lock.\n"
}

func recordedWorkloadList() string {
	var b strings.Builder
	for _, w := range recordedWorkloads() {
		fmt.Fprintf(&b, "  %-12s %s", w.names[0], w.about)
		if len(w.names) > 1 {
			fmt.Fprintf(&b, " (also %s)", strings.Join(w.names[1:], ", "))
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// check validates the flags for the given number of files, and reports all problems.
func (q *checkFlags) check(files int) error {
	var errs []error
	var models, checks []string
	for _, m := range check.Models() {
		models = append(models, m.Name)
	}
	for _, w := range recordedWorkloads() {
		models = append(models, w.names...)
	}
	if name, ok := map[string]string{"cas-register": "register", "lin-kv": "map", "mutex": "lock"}[q.model]; ok {
		q.model = name
	}
	for _, name := range q.consistency {
		m, err := txn.ParseModel(name)
		if err != nil {
			errs = append(errs, fmt.Errorf("lightcone: --consistency-models: %w", err))
		}
		q.isolation = append(q.isolation, m)
	}
	for _, k := range check.All() {
		checks = append(checks, k.Name)
	}
	known := func(flag, got string, want []string) {
		for _, w := range want {
			if w == got {
				return
			}
		}
		errs = append(errs, fmt.Errorf("lightcone: --%s is %q, want one of %s", flag, got, strings.Join(want, ", ")))
	}
	if q.model != "" {
		known("model", q.model, models)
	}
	for _, name := range q.checks {
		known("checks", name, checks)
	}
	if q.empty && q.foreign {
		errs = append(errs, errors.New("lightcone: --starts-empty forbids the reads that --allow-foreign-writes allows; remove one of them"))
	}
	if q.budget <= 0 {
		errs = append(errs, fmt.Errorf("lightcone: --budget is %d, want at least 1", q.budget))
	}
	if q.convert != "" && formOf(q.convert) == "" {
		errs = append(errs, fmt.Errorf("lightcone: --convert is %q, want a name that ends in .jsonl, .edn or .csv", q.convert))
	}
	if q.convert != "" && files > 1 {
		errs = append(errs, fmt.Errorf("lightcone: --convert got %d histories, want one", files))
	}
	return errors.Join(errs...)
}

func (c *command) checkFiles(in io.Reader, names []string, q checkFlags) error {
	if q.out != "" {
		if err := cli.CanSave(q.out, resultdir.Histories); err != nil { // fail before the work, not after it
			return err
		}
	}
	if err := outfile.Check("lightcone: --convert", q.convert, ownHistory, names...); err != nil {
		return err
	}
	cli.SetGCPercent(cli.GarbageUsual) // a history is a large live heap

	// A reader that goes away ends the process, so the files are saved before anything is printed.
	screen := c.Out
	var held bytes.Buffer
	if q.out != "" || q.convert != "" {
		c.Out = &held
	}
	defer func() {
		c.Out = screen
		_, _ = held.WriteTo(screen) // as with all other output
	}()
	all := make([]checked, 0, len(names))
	for _, name := range names {
		f := checkFile(in, name, &q)
		c.Code = worse(c.Code, f.exit())
		if !q.json {
			c.printCheckedFile(&f)
		}
		if q.convert != "" {
			if err := f.convert(q.convert); err != nil {
				return err
			}
		}
		f.recording = nil // free it, since it can be large
		all = append(all, f)
	}
	var files []result.File
	if q.out != "" {
		var err error
		if files, err = counterexampleFiles(all); err != nil {
			return err
		}
		if err := cli.Uninterrupted(func() error { return result.Save(q.out, files) }); err != nil {
			return err
		}
	}
	if q.json {
		return c.printChecked(all, cli.Paths(q.out, files))
	}
	if q.out != "" {
		c.PrintFiles(q.out, files)
	}
	return nil
}

// worse returns the exit code that takes precedence.
func worse(a, b int) int {
	for _, code := range [...]int{cli.ExitFailed, cli.ExitUsage, cli.ExitUndecided} {
		if a == code || b == code {
			return code
		}
	}
	return cli.ExitPass
}
