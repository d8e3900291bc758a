package check

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/files/textfile"
	"lightcone/internal/text/quote"
	"lightcone/sim/check"
)

// checked is the result of checking one file, and its form in --json.
type checked struct {
	File       string    `json:"file"`
	Error      string    `json:"error,omitempty"`
	Format     string    `json:"format,omitempty"`
	Model      string    `json:"model,omitempty"`
	GuessedBy  string    `json:"guessed_by,omitempty"` // the operations from which the model was inferred
	Operations int       `json:"operations"`
	Answered   int       `json:"answered"`
	Failed     int       `json:"failed"`
	Unknown    int       `json:"unknown"`
	Skipped    int       `json:"skipped"`
	Unread     []string  `json:"unread_columns,omitempty"`
	Verdicts   []verdict `json:"verdicts"`
	Initial    *string   `json:"holds_with_initial,omitempty"`
	Notes      []string  `json:"notes,omitempty"`
	recording  *check.Recording
	workload   bool // Model names a recordedWorkload

	hasTransactions bool // Error says that the history is not that of an object
}

// verdict is the result of one check of a file.
type verdict struct {
	Name        string             `json:"name"`
	Verdict     string             `json:"verdict"`
	Detail      string             `json:"detail"`
	Witness     []counterexampleOp `json:"witness,omitempty"`
	Explanation string             `json:"explanation,omitempty"` // of a workload's violation
	report      check.Report
	svg         []byte // the diagram for Explanation, if there is one

	initialUnknown bool // see jepsen.Report
}

// counterexampleOp is one operation of a counterexample.
type counterexampleOp struct {
	Client int    `json:"client"`
	Name   string `json:"client_name,omitempty"`
	Says   string `json:"operation"`
	Lines  []int  `json:"lines,omitempty"`
}

func (f *checked) exit() int {
	if f.Error != "" {
		return cli.ExitUsage
	}
	code := cli.ExitPass
	for _, v := range f.Verdicts {
		switch v.report.Verdict {
		case check.Violated:
			code = worse(code, cli.ExitFailed)
		case check.Undecided:
			code = worse(code, cli.ExitUndecided)
		}
	}
	return code
}

// checkFile reads a history and checks it.
func checkFile(in io.Reader, name string, q *checkFlags) checked {
	data, err := readHistory(in, name)
	if err != nil {
		return checked{File: name, Error: err.Error(), Verdicts: []verdict{}}
	}
	if recordedWorkloadNamed(q.model) != nil {
		f, _ := checkWorkload(data, name, q)
		return f
	}
	f := checkObject(data, name, q)
	if q.model == "" && (f.Error != "" || f.Model == "queue") { // kafka's send and poll look like a queue's
		if w, found := checkWorkload(data, name, q); found {
			return w
		} else if w.Error != "" && f.hasTransactions {
			return w
		}
	}
	if f.hasTransactions {
		f.Error += "\nto check transactions in EDN or JSON, use --model list-append or --model rw-register"
	}
	return f
}

// checkObject checks the history of an object such as a register or a queue.
func checkObject(data []byte, name string, flags *checkFlags) checked {
	q := check.Question{Model: flags.model, Checks: flags.checks, Options: check.Options{Budget: flags.budget}}
	if flags.given("initial") {
		q.Initial = &flags.initial
	}
	f := checked{File: name, Verdicts: []verdict{}}
	r, err := check.ReadRecording(bytes.NewReader(data))
	if err != nil {
		f.Error = err.Error()
		f.hasTransactions = errors.Is(err, check.ErrTransactions)
		return f
	}
	f.Format, f.Operations, f.Answered, f.Failed, f.Skipped = r.Format, r.Operations, r.Answered, r.Failed, r.Skipped
	f.Unknown, f.Unread = r.Operations-r.Answered-r.Failed, r.Unread
	if q.Model == "" {
		q.Model, f.GuessedBy, err = r.Guess()
		if err != nil {
			f.Error = err.Error()
			return f
		}
	}
	if err := flags.unused(q.Model); err != nil {
		f.Error = err.Error()
		return f
	}
	j, err := r.Judge(q)
	if err != nil {
		f.Error = err.Error()
		return f
	}
	f.Model, f.Initial, f.recording = j.Model, j.Initial, r
	for _, report := range j.Reports {
		v := verdict{Name: report.Name, Verdict: report.Verdict.String(), Detail: report.Detail, report: report}
		if w := report.Witness; w != nil {
			for i := range w.Ops {
				v.Witness = append(v.Witness, counterexampleOpOf(r, w, i))
			}
		}
		f.Verdicts = append(f.Verdicts, v)
		if report.Name == "causal" && report.Verdict == check.Holds {
			f.Notes = strongerCausalNotes(r, q)
		}
	}
	return f
}

// strongerCausalNotes names the stronger models that a causal history violates, since they are also called causal
// consistency. A user who asks for one of them already knows the difference.
func strongerCausalNotes(r *check.Recording, q check.Question) (notes []string) {
	const maxOperations = 1000 // the stronger checks have no budget, and must not slow down a large history
	if r.Operations > maxOperations {
		return nil
	}
	meantBy := map[string]string{"causal-memory": "many courses", "causal-convergence": "many stores"}
	if slices.ContainsFunc(q.Checks, func(name string) bool { return meantBy[name] != "" }) {
		return nil
	}
	q.Checks = []string{"causal-memory", "causal-convergence"}
	stronger, err := r.Judge(q)
	if err != nil {
		return nil // the verdict that the user asked for stands
	}
	for _, report := range stronger.Reports {
		if report.Verdict == check.Violated {
			notes = append(notes, fmt.Sprintf("%[1]s, which %[2]s mean, is violated; see --checks %[1]s", report.Name, meantBy[report.Name]))
		}
	}
	return notes
}

func counterexampleOpOf(r *check.Recording, w *check.Witness, i int) counterexampleOp {
	t := counterexampleOp{Client: w.Ops[i].Client, Name: w.Names[w.Ops[i].Client], Says: w.Label(i)}
	from, to := r.Lines(&w.Ops[i])
	if from > 0 {
		t.Lines = append(t.Lines, from)
	}
	if to > 0 && to != from {
		t.Lines = append(t.Lines, to)
	}
	return t
}

// historyLimit returns the size of the largest history in bytes, and the error for a larger one. free is the free memory,
// or 0 if it is unknown.
func historyLimit(free uint64) (limit int64, tooLarge error) {
	const (
		maxHistory = 2 << 30
		copies     = 4 // the bytes, their text and its operations are in memory at once
		advice     = "want a shorter history: check each key by itself"
	)
	if free == 0 || free/copies >= maxHistory {
		return maxHistory, fmt.Errorf("got more than %d GB, %s", maxHistory>>30, advice)
	}
	limit = int64(free / copies)
	return limit, fmt.Errorf("got more than %s, whose check takes %d times as much memory, but only %s is free; %s",
		cli.RoughSize(float64(limit)), copies, cli.RoughSize(float64(free)), advice)
}

// readHistory returns the text of a file, or of standard input for "-". Package check reads only UTF-8, since users link it
// into their own modules, which should need no library of encodings.
func readHistory(in io.Reader, name string) (data []byte, err error) {
	limit, errTooLarge := historyLimit(cli.FreeBytes())
	if info, err := os.Stat(name); err == nil && name != "-" && info.Size() > limit {
		return nil, errTooLarge
	}
	if name == "-" {
		data, err = io.ReadAll(io.LimitReader(in, limit+1))
	} else {
		data, err = os.ReadFile(name)
	}
	if err != nil {
		return nil, err
	}
	if int64(len(data)) > limit {
		return nil, errTooLarge
	}
	if !strings.EqualFold(filepath.Ext(name), ".csv") { // a log may have stray bytes in lines that are no operations
		return io.ReadAll(textfile.Reader(bytes.NewReader(data)))
	}
	text, err := textfile.Decode(data)
	if err != nil {
		return nil, fmt.Errorf("got %w", err)
	}
	return []byte(text), nil
}

// printCheckedFile prints the result for a file, or its read error on standard error.
func (c *command) printCheckedFile(f *checked) {
	if f.Error != "" {
		for line := range strings.SplitSeq(f.Error, "\n") {
			fmt.Fprintf(c.Err, "%s: %s\n", f.File, line)
		}
		return
	}
	by := ""
	if f.GuessedBy != "" {
		by = ", inferred from " + f.GuessedBy
	}
	operations := "operations"
	if f.Operations+f.Skipped == 1 {
		operations = "operation"
	}
	if f.Skipped > 0 {
		operations += fmt.Sprintf(": %d", f.Operations)
	}
	what := "a " + f.Model
	if f.workload {
		what = "the " + f.Model + " workload"
	}
	fmt.Fprintf(c.Out, "%s  %d %s of %s%s", f.File, f.Operations+f.Skipped, operations, what, by)
	if f.Failed > 0 {
		fmt.Fprintf(c.Out, "; %d failed", f.Failed)
	}
	if f.Unknown > 0 {
		fmt.Fprintf(c.Out, "; %d of unknown outcome", f.Unknown)
	}
	if f.Skipped > 0 {
		fmt.Fprintf(c.Out, "; skipped because they have no client: %d", f.Skipped)
	}
	if len(f.Unread) > 0 {
		what := map[bool]string{true: "names", false: "columns"}[f.Format == "json"]
		fmt.Fprintf(c.Out, "; unknown %s, ignored: %s", what, strings.Join(f.Unread, ", "))
	}
	if f.recording != nil && f.recording.Endless {
		fmt.Fprint(c.Out, "; there are no return times, so each operation is assumed to last until its client's next request")
	}
	fmt.Fprintln(c.Out)
	for i := range f.Verdicts {
		c.printVerdict(f, &f.Verdicts[i])
	}
	for _, note := range f.Notes {
		fmt.Fprintln(c.Out, "  note:", note)
	}
	weaker := map[string]string{"set": "set-full", "counter": "pn-counter"}[f.Model]
	if weaker != "" && (f.Format == "edn" || f.Format == "json") && f.exit() == cli.ExitFailed {
		fmt.Fprintf(c.Out, "  if the %s is only meant to be eventually consistent, use --model %s\n", f.Model, weaker)
	}
	initialUnknown := slices.ContainsFunc(f.Verdicts, func(v verdict) bool { return v.initialUnknown })
	if f.Model == "bank" && initialUnknown {
		fmt.Fprintln(c.Out, "  to decide this, give the total with --total-amount")
	}
	if f.Model == "rw-register" && initialUnknown {
		fmt.Fprintln(c.Out, "  --initial gives the initial value, --starts-empty makes such a read a violation, and --allow-foreign-writes accepts it")
	}
	if f.Initial != nil {
		fmt.Fprintf(c.Out, "  the check passes if the initial state was %q: --initial %s\n", *f.Initial, quoted(*f.Initial))
	}
}

func (c *command) printVerdict(f *checked, v *verdict) {
	fmt.Fprintf(c.Out, "  %-9s %s: %s\n", v.Verdict, v.Name, strings.ReplaceAll(v.Detail, "\n", "\n    "))
	if v.Explanation != "" {
		fmt.Fprintln(c.Out)
		for line := range strings.SplitSeq(strings.TrimRight(v.Explanation, "\n"), "\n") {
			fmt.Fprintln(c.Out, strings.TrimRight("    "+line, " "))
		}
		fmt.Fprintln(c.Out)
	}
	if v.report.Witness == nil {
		return
	}
	var b bytes.Buffer
	_ = v.report.Witness.WriteText(&b) // writing to a buffer cannot fail
	_, axis, _ := strings.Cut(b.String(), "\n\n")
	fmt.Fprintln(c.Out)
	for i, line := range strings.Split(strings.TrimRight(axis, "\n"), "\n") {
		if i < len(v.Witness) && len(v.Witness[i].Lines) > 0 {
			line += "  " + f.File + ":" + strings.Trim(strings.ReplaceAll(fmt.Sprint(v.Witness[i].Lines), " ", ","), "[]")
		}
		fmt.Fprintln(c.Out, "    "+line)
	}
	fmt.Fprintln(c.Out)
}

// quoted quotes an argument for a POSIX shell, if it needs quotes.
func quoted(s string) string { return quote.ShellUnlessPlain(s, "_.-:/+") }

// counterexampleFiles returns the files with the counterexamples.
func counterexampleFiles(all []checked) ([]result.File, error) {
	var files []result.File
	for n, f := range all {
		for _, v := range f.Verdicts {
			name := "witness-" + v.Name
			if len(all) > 1 {
				name = fmt.Sprintf("%d-%s", n+1, name)
			}
			var text, svg bytes.Buffer
			if w := v.report.Witness; w != nil {
				if err := errors.Join(w.WriteText(&text), w.WriteSVG(&svg)); err != nil {
					return nil, err
				}
			} else if f.workload && v.report.Verdict == check.Violated {
				text.WriteString(strings.TrimSpace(v.Detail+"\n\n"+v.Explanation) + "\n")
				svg.Write(v.svg)
			}
			if text.Len() > 0 {
				files = append(files, result.File{Name: name + ".txt", Data: text.Bytes()})
			}
			if svg.Len() > 0 {
				files = append(files, result.File{Name: name + ".svg", Data: svg.Bytes()})
			}
		}
	}
	files = append(files, result.File{Name: "check.json", Data: summaryOf(all, nil)})
	return append(files, result.File{Name: result.ManifestName, Data: result.Indented(manifestOf(files))}), nil
}

// manifestOf returns the manifest for files, which lets later results replace the directory.
func manifestOf(files []result.File) result.Manifest {
	m := result.Manifest{Format: result.ManifestFormat, Version: scenario.Version, Scenario: "check", Set: []string{}}
	m.Files = result.Listing(files)
	return m
}

func summaryOf(all []checked, files []string) []byte {
	return result.Indented(struct {
		Version   string    `json:"version"`
		Histories []checked `json:"histories"`
		Files     []string  `json:"files,omitempty"`
	}{scenario.Version, all, files})
}

func (c *command) printChecked(all []checked, files []string) error {
	_, err := c.Out.Write(summaryOf(all, files))
	return err
}
