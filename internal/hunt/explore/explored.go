package explore

import (
	"bytes"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/sweep/runs"
	"lightcone/sim"
	search "lightcone/sim/explore"
	"lightcone/sim/trace"
)

// Explored is the result of an exploration.
type Explored struct {
	*search.Result
	World *World
}

// Explore searches the world on all cores. more is called periodically to ask whether to continue, and may be nil. If
// the search omits a fault or a check of the scenario, or a run leaves the protocol's model, the verdict is at best
// undecided.
func (w *World) Explore(b Bounds, more func(visits, depth int) bool) (*Explored, error) {
	o := w.Options
	o.Bounds, o.More, o.Each = b, more, onAllCores
	r, err := search.Search(w.Config, o)
	if err != nil {
		return nil, err
	}
	// A protocol declares its coverage goals for all of its scenarios, so they bind only one that names them.
	isMissed := func(c search.Claim) bool {
		return c.Verdict == sim.Unseen && slices.Contains(w.Scenario.Checks, c.Name)
	}
	if r.Verdict == sim.Unseen && !slices.ContainsFunc(r.Claims, isMissed) {
		r.Verdict = sim.Pass
	}
	if r.Verdict <= sim.Unseen && len(w.gaps) > 0 {
		r.Verdict = sim.Undecided
		r.Exhaustive = false
		r.Claims = append(r.Claims, search.Claim{Verdict: sim.Undecided, Name: "scenario",
			Detail: "the search does not model " + strings.Join(w.gaps, "; ") + "; remove that from the scenario, or use hunt"})
	}
	reportAssumptions(r)
	if r.Run != nil {
		h := &r.Run.Trace.Header
		h.Scenario, h.Title, h.Lanes = w.Scenario.Name, w.Scenario.About, w.Scenario.Lanes()
		h.Leader = w.Scenario.Declaration().LeadingRole()
	}
	return &Explored{r, w}, nil
}

func onAllCores(n int, do func(int)) {
	var taken atomic.Int64
	work := func() {
		for i := int(taken.Add(1)); i <= n; i = int(taken.Add(1)) {
			do(i - 1)
		}
	}
	var others sync.WaitGroup
	for range min(n, runtime.GOMAXPROCS(0)) - 1 {
		others.Go(work)
	}
	work()
	others.Wait()
}

// Summary is the JSON form of the result of an exploration.
type Summary struct {
	Scenario string `json:"scenario"`
	Version  string `json:"version"`
	Settings
	Verdict    string       `json:"verdict"`
	Exhaustive bool         `json:"exhaustive"`
	Bound      search.Bound `json:"bound"` // "" if none was reached
	search.Counts
	Pasts    *search.Counts          `json:"pasts,omitempty"`  // the second search, for properties that depend on the past
	Search   *search.Untimed         `json:"search,omitempty"` // how far an untimed search came, and what it missed
	Verdicts []result.SummaryVerdict `json:"verdicts"`
	Varied   []string                `json:"varied"`
	Fixed    []string                `json:"fixed"`
	LeftOut  []string                `json:"left_out"`
	Failure  string                  `json:"failure,omitempty"`
	Length   int                     `json:"length,omitempty"` // the number of steps in the failing run
	Digest   string                  `json:"digest,omitempty"`
	Story    []string                `json:"story,omitempty"`
	Files    []string                `json:"files"`
}

// Summary returns the JSON form of the result. files lists the files that were written.
func (e *Explored) Summary(files []string) *Summary {
	list := func(texts []string) []string { return append([]string{}, texts...) }
	s := &Summary{Scenario: e.World.Scenario.Name, Version: scenario.Version, Settings: e.World.Settings, Verdict: e.Verdict.String(),
		Exhaustive: e.Exhaustive, Bound: e.Bound, Counts: e.Counts, Pasts: e.Pasts, Verdicts: []result.SummaryVerdict{},
		Varied: list(e.World.Varied()), Fixed: list(e.Fixed), LeftOut: list(e.World.LeftOut), Files: list(files)}
	s.Search = e.Result.Untimed
	for _, c := range e.Claims {
		s.Verdicts = append(s.Verdicts, result.SummaryVerdict{Name: c.Name, Verdict: c.Verdict.String(), Detail: c.Detail})
	}
	if e.Failure != nil {
		s.Failure = e.Failure.String()
	}
	if e.Run != nil {
		s.Length, s.Digest, s.Story = e.Run.Length(), scenario.Hex(e.Run.Digest), e.Run.Story()
	}
	return s
}

// ResultFiles returns the scenario, the files of the failing run if there is one, the summary and the manifest.
func (e *Explored) ResultFiles() ([]result.File, error) {
	s := e.World.Scenario
	files := []result.File{{Name: "scenario.yaml", Data: []byte(s.Source())}}
	for _, a := range s.Files() {
		files = append(files, result.File{Name: a.Name, Data: []byte(a.Text)})
	}
	if r := e.Run; r != nil {
		files = append(files, result.File{Name: "repro.json", Data: result.Indented(e.World.repro(r))},
			result.File{Name: "story.txt", Data: fmt.Appendf(nil, "%s\n%s: %s\n", strings.Join(r.Transcript(), "\n"), runs.CheckLabel(r.Failure.Name), r.Failure.Detail)})
		diagram := r.Picture()
		diagram.Roles = s.Declaration().Roles
		write := func(format string) ([]result.File, error) {
			var b bytes.Buffer
			err := trace.Write(&b, r.Trace, format, diagram)
			return []result.File{{Name: "trace." + format, Data: b.Bytes()}}, err
		}
		events, err := write("jsonl")
		if err != nil {
			return nil, fmt.Errorf("explore: trace.jsonl: %w", err)
		}
		files = append(files, events...)
		for _, format := range []string{"svg", "html"} {
			files = append(files, fallback.Or("trace."+format, func() ([]result.File, error) { return write(format) })...)
		}
	}
	summary := e.Summary(append(result.Names(files), "summary.json", result.ManifestName))
	files = append(files, result.File{Name: "summary.json", Data: result.Indented(summary)})
	m := result.Manifest{Format: result.ManifestFormat, Version: scenario.Version, Scenario: s.Name, Seed: summary.Seed,
		Set: append([]string{}, s.Set()...), Digest: summary.Digest}
	m.Files = result.Listing(files)
	return append(files, result.File{Name: result.ManifestName, Data: result.Indented(m)}), nil
}
