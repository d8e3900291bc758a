// Command checks runs the checks of .ci/checks.yaml. The Makefile calls it in the root of the repository:
//
//	checks NAME...           run these checks; "long" also selects "long/cmd"
//	checks -release          run the quick and the release level, except what has passed on this commit
//	checks -soak 1h          run the soak level for about that long, the stalest check first
//	checks -list             list the checks with their latest results
//	checks -missing NAME...  print the Debian packages that these checks, or all, need and that this machine lacks
//
// It appends each result to out/checks/results.jsonl, and keeps each check's latest output in that folder.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
)

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "checks:", err)
		os.Exit(1)
	}
}

func run(args []string, out io.Writer) error {
	flags := flag.NewFlagSet("checks", flag.ContinueOnError)
	release := flags.Bool("release", false, "run the quick and the release level")
	since := flags.String("since", "", "with -release, also accept the passes of this `commit` and of later ones")
	soak := flags.Duration("soak", 0, "run the soak level for about this long")
	list := flags.Bool("list", false, "list the checks")
	missing := flags.Bool("missing", false, "print the missing Debian packages")
	jobs := flags.Int("jobs", 1, "the number of checks that run at once")
	seedRange := flags.Int("range", 0, "the range of seeds, for the checks that take one")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if *jobs < 1 || *seedRange < 0 || *soak < 0 {
		return errors.New("JOBS must be at least 1, and RANGE and TIME must not be negative")
	}
	table, err := readTable(tableFile)
	if err != nil {
		return err
	}
	named, err := table.named(flags.Args())
	if err != nil {
		return err
	}
	history, err := readHistory()
	if err != nil {
		return err
	}
	r := &runner{table: table, history: history, out: out, jobs: *jobs, now: time.Now}
	switch {
	case *list:
		r.list()
		return nil
	case *missing:
		if named == nil {
			named = table.Checks
		}
		fmt.Fprintln(out, strings.Join(table.missing(named), " "))
		return nil
	case *release:
		return r.release(*since)
	case *soak > 0:
		return r.soak(*soak)
	case named == nil:
		return errors.New("name a check, or give a time to soak; make checks lists the checks")
	}
	for _, c := range named {
		if *seedRange != 0 && !c.Seeded {
			return fmt.Errorf("%s has fixed seeds; leave out RANGE", c.Name)
		}
	}
	r.isVerbose = *jobs == 1
	return r.runAll(named, *seedRange)
}
