package importing

import (
	"fmt"
	"io"
	"strings"
	"time"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/internal/input/document"
	"lightcone/internal/services/infer"
	"lightcone/internal/services/spans"
	"lightcone/internal/text/readable"
)

// maxEntryRows is the number of entry points that are printed without --verbose.
const maxEntryRows = 12

// importReport is what the import command prints.
type importReport struct {
	*infer.Model
	comparisons []infer.Comparison
	file, again string
	verbose     bool
}

// isRefuted reports whether the latencies in the traces contradict the scenario.
func (r importReport) isRefuted() bool {
	agreement, _ := infer.Verdict(r.comparisons)
	return agreement == infer.Poor
}

func (r importReport) print(w io.Writer) {
	screen := &cli.Env{Out: w}
	name := r.file
	if name == "-" {
		name = "stdout"
	}
	fmt.Fprintf(w, "%s  %s, %s, from %s in %s (%s)\n", name, document.Counting(len(r.Services), "service"),
		document.Counting(len(r.Entries), "entry point"), document.Counting(r.Spans, "span"), document.Counting(r.Traces, "trace"), strings.Join(r.Formats, ", "))
	_, verdict := infer.Verdict(r.comparisons)
	fmt.Fprintf(w, "%s\n\n", screen.Wrapped(verdict))
	r.printLatencies(w)
	for _, section := range []struct {
		label string
		lines []string
	}{{"warning", r.Warnings}, {"assumed", r.Assumptions}, {"skipped", r.SkippedText()}, {"note", r.Notes}} {
		if len(section.lines) > 0 {
			fmt.Fprintln(w)
		}
		for _, line := range section.lines {
			fmt.Fprintln(w, screen.Wrapped(section.label+": "+line))
		}
	}
	if r.isRefuted() {
		fmt.Fprintln(w, "\n"+screen.Wrapped("The scenario is only a draft: correct it or the flags until it reproduces the traces."))
	} else if r.file != "-" {
		fmt.Fprintf(w, "\nnext: %s run %s\n", r.again, cli.PathArgument(r.file))
		fmt.Fprintf(w, "      %s stress %s  (what breaks first, and which assumptions matter most)\n", r.again, cli.PathArgument(r.file))
	}
}

func (r importReport) printLatencies(w io.Writer) {
	shown := r.comparisons
	if !r.verbose {
		shown = shown[:min(len(shown), maxEntryRows)]
	}
	var t cli.Table
	t.Row("entry point", "", "requests", "errors", "p50", "p95", "p99", "")
	missing := false
	cells := func(s infer.Sample) []string {
		list := []string{fmt.Sprint(s.Requests), readable.Percent(float64(s.Failed)/float64(max(s.Requests, 1)), 3)}
		for _, d := range s.Percentiles {
			if d < 0 {
				list, missing = append(list, "-"), true
			} else {
				list = append(list, infer.FormatTime(d))
			}
		}
		return list
	}
	for _, c := range shown {
		t.Row(append([]string{c.Entry.To.Label(), "measured"}, cells(c.Measured)...)...)
		t.Row(append(append([]string{"", "simulated"}, cells(c.Simulated)...), c.Agreement.String())...)
	}
	screen := &cli.Env{Out: w}
	screen.PrintTable(t)
	if n := len(r.comparisons) - len(shown); n > 0 {
		fmt.Fprintf(w, "  and %s (--verbose prints all)\n", document.Counting(n, "rarer entry point"))
	}
	if missing {
		fmt.Fprintln(w, "- marks a percentile that the sample cannot support: p95 needs 60 requests, and p99 needs 300")
	}
}

// importSummary is the report as JSON.
type importSummary struct {
	Scenario    string          `json:"scenario"`
	Formats     []string        `json:"formats"`
	Spans       int             `json:"spans"`
	Traces      int             `json:"traces"`
	Services    []string        `json:"services"`
	Rate        float64         `json:"rate"`
	Agreement   infer.Agreement `json:"agreement"`
	Headline    string          `json:"headline"`
	Entries     []entrySummary  `json:"entries"`
	Warnings    []string        `json:"warnings"`
	Assumptions []string        `json:"assumptions"`
	Skipped     []spans.Skip    `json:"skipped"`
	Notes       []string        `json:"notes"`
}

type entrySummary struct {
	Service   string          `json:"service"`
	Endpoint  string          `json:"endpoint"`
	Measured  latencySummary  `json:"measured"`
	Simulated latencySummary  `json:"simulated"`
	Agreement infer.Agreement `json:"agreement"`
}

type latencySummary struct {
	Requests int      `json:"requests"`
	Failed   int      `json:"failed"`
	P50      *float64 `json:"p50_ms"`
	P95      *float64 `json:"p95_ms"`
	P99      *float64 `json:"p99_ms"`
}

func (r importReport) json() []byte {
	s := importSummary{
		Scenario: r.file, Formats: r.Formats, Spans: r.Spans, Traces: r.Traces, Rate: r.Rate,
		Warnings: append([]string{}, r.Warnings...), Assumptions: append([]string{}, r.Assumptions...),
		Skipped: append([]spans.Skip{}, r.Skipped...), Notes: append([]string{}, r.Notes...),
	}
	s.Agreement, s.Headline = infer.Verdict(r.comparisons)
	for _, service := range r.Services {
		s.Services = append(s.Services, service.Name)
	}
	for _, c := range r.comparisons {
		s.Entries = append(s.Entries, entrySummary{c.Entry.To.Service.Name, c.Entry.To.Name, latenciesOf(c.Measured), latenciesOf(c.Simulated), c.Agreement})
	}
	return result.Indented(s)
}

func latenciesOf(s infer.Sample) latencySummary {
	ms := func(d time.Duration) *float64 {
		if d < 0 {
			return nil
		}
		return new(float64(d) / float64(time.Millisecond))
	}
	return latencySummary{s.Requests, s.Failed, ms(s.Percentiles[0]), ms(s.Percentiles[1]), ms(s.Percentiles[2])}
}
