package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"lightcone/internal/hunt"
	"lightcone/internal/search"
	"lightcone/internal/search/pool"
	"lightcone/models/reliability"
)

// This file compares hunts by how often they find each bug. An old release has several bugs, so one hunt measures them all.
// A failure counts for the first selected bug that it fits, so select only bugs that the release has.

// countVariable is set in the process that counts the finds of one hunt.
const countVariable = "LIGHTCONE_REDISCOVER_COUNT"

// counted is the result of a hunt that has run for its whole limit.
type counted struct {
	CPU      time.Duration
	Seeds    uint64
	Failures int
	Finds    map[string][]uint64 // the seeds, by bug

	err error
}

// compareCounts hunts one release once without each technique, and prints how often each hunt has found each bug.
func compareCounts(bugs []*bug, variants []string) error {
	first, _ := bugs[0].subject.(programs)
	for _, b := range bugs {
		if p, ok := b.subject.(programs); !ok || p.file != first.file {
			return fmt.Errorf("-bugs matches %s, but -count needs only bugs of etcd, or only bugs of NATS", b.name)
		}
	}
	s, err := first.open(*countFlag)
	if err != nil {
		return err
	}
	if err := s.Build(); err != nil {
		return err
	}
	if os.Getenv(countVariable) != "" {
		return count(&hunt.Hunt{Scenario: s, First: *firstFlag, Last: *firstFlag + math.MaxUint32, KeepGoing: true, Swarm: true}, bugs)
	}
	var hunts []counted
	for c := range pool.InOrder(0, slices.Values(variants), countInChild) {
		if c.err != nil {
			return c.err
		}
		hunts = append(hunts, c)
	}
	fmt.Print(countTable(hunts, bugs, variants))
	return nil
}

// countInChild repeats this command in a process of its own, whose CPU time is that of one hunt.
func countInChild(without string) (c counted) {
	self, err := os.Executable()
	if err != nil {
		return counted{err: err}
	}
	cmd := exec.Command(self, os.Args[1:]...)
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1", countVariable+"=1", search.WithoutVariable+"="+without)
	cmd.Stderr = os.Stderr
	output, err := cmd.Output()
	if err != nil {
		return counted{err: err}
	}
	c.err = json.Unmarshal(output, &c)
	return c
}

// count runs a hunt until this process has used its CPU time, and prints the result as JSON.
func count(h *hunt.Hunt, bugs []*bug) error {
	c := counted{Finds: map[string][]uint64{}}
	h.More = func() bool {
		used, err := cpuTime(os.Getpid())
		return err == nil && used < *limitFlag
	}
	hunted, huntErr := h.Run()
	used, err := cpuTime(os.Getpid())
	if err = cmp.Or(huntErr, err); err != nil {
		return err
	}
	c.CPU = used
	c.Seeds = hunted.Last - hunted.First + 1
	c.Failures = len(hunted.Failures)
	for _, f := range hunted.Failures {
		for _, b := range bugs {
			symptom := regexp.MustCompile(b.symptom)
			text, err := b.subject.(programs).describe(hunted, f, symptom)
			if err != nil {
				return err
			}
			if symptom.MatchString(text) {
				c.Finds[b.name] = append(c.Finds[b.name], f.Seed)
				break
			}
		}
	}
	return json.NewEncoder(os.Stdout).Encode(c)
}

// countTable lists the finds of each hunt, and their rate as a ratio to that of the first hunt.
func countTable(hunts []counted, bugs []*bug, variants []string) string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "without\tbug\tfinds\trate, relative to the first hunt (95% confidence interval)\tseeds")
	base := hunts[0]
	for i, c := range hunts {
		row := func(name string, seeds, baseSeeds []uint64) {
			relative := ""
			if i > 0 && len(seeds)+len(baseSeeds) > 0 {
				ratio, low, high := rateRatio(len(seeds), c.CPU, len(baseSeeds), base.CPU)
				relative = fmt.Sprintf("%.2f (%.2f to %.2f)", ratio, low, high)
			}
			fmt.Fprintf(w, "%s\t%s\t%d\t%s\t", variants[i], name, len(seeds), relative)
		}
		var all, baseAll []uint64
		for _, b := range bugs {
			row(b.name, c.Finds[b.name], base.Finds[b.name])
			fmt.Fprintln(w, c.Finds[b.name])
			all = append(all, c.Finds[b.name]...)
			baseAll = append(baseAll, base.Finds[b.name]...)
		}
		row("all", all, baseAll)
		fmt.Fprintf(w, "%d of %d seeds failed, in %.0f CPU s\n", c.Failures, c.Seeds, c.CPU.Seconds())
	}
	w.Flush()
	return text.String()
}

// rateRatio returns the ratio of two independent Poisson rates, and its exact 95% confidence interval. Given the total,
// the first count is binomial, so the interval follows from that of Clopper and Pearson.
func rateRatio(finds int, cpu time.Duration, baseFinds int, baseCPU time.Duration) (ratio, low, high float64) {
	ofShare := func(share float64) float64 { return share / (1 - share) * baseCPU.Seconds() / cpu.Seconds() }
	share := reliability.ClopperPearson(finds, finds+baseFinds, 0.95)
	return ofShare(share.Value), ofShare(share.Low), ofShare(share.High)
}
