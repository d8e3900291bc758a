package engine

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing/fstest"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/release/origin"
	"lightcone/internal/web/engine/internal/roles"
	"lightcone/sim"
)

// Engine answers the page's requests.
type Engine struct {
	Catalog   *scenario.Catalog
	Watch     scenario.Watch // may be nil
	Shrinking ShrinkWatch    // may be nil
}

// ShrinkWatch receives the progress of a shrink request.
type ShrinkWatch interface {
	// Shrinking is called after each run. best is the failure summary of a smaller run that was just found, or nil.
	Shrinking(runs int, best *Story)
}

// Story is a shrunk failing run: its summary, its diagram and its repro. While shrinking goes on, it has no diagram.
type Story struct {
	Text, Picture, Repro string
	Size                 string // such as "3 faults, 12 operations"
}

// Question is a request from the page.
type Question struct {
	Verb     string // open, read, run, diverge, bugs, try, shrink or draw
	Name     string
	Source   string
	Files    []scenario.Attachment
	Set      []string  // overrides, which are written into the source
	Only     sim.Time  // if not 0, the scenario is truncated at this time
	Seed     uint64    `json:",string"`
	At       *sim.Time // run: the time to show; if nil, the engine picks an interesting one
	Acted    bool      // run: the user injected a fault at At and wants to see its effect
	Request  bool      // run, with Acted: the user sent a request instead
	Retimed  bool      // run: the user has removed the bound on delays, and wants to see the first effect of that
	LoadTest bool      // run: also find the capacity of a system of services, which takes several more simulations
	Chosen   []File    // open: the chosen files

	Changes *Changes          // run, diverge and draw: what a hunt changed in the run; may be nil
	Other   string            // diverge: the override of the second run
	Hunts   map[string]string // bugs: the sources of the scenarios in which the protocol's bugs are hunted, by name

	Violation string // run: a tour's words for a failed check, which replace the name of the check
	SavedBy   string // the version that wrote a link; the defaults of an earlier one are written into the source

	Cast *roles.Cast // run: that of the first run of a comparison, whose faults must hit the same roles here; may be nil

	unmatched roles.Unmatched // set by recast
}

// Changes holds the parts of a minimized repro that a scenario cannot express.
type Changes struct {
	Edits   *scenario.SavedEdits `json:",omitempty"`
	Without []string             `json:",omitempty"`
}

// plan returns the run of a scenario with the request's seed and changes.
func (q *Question) plan(s *scenario.Scenario) (*scenario.Plan, error) {
	if q.Changes == nil {
		return s.Plan(q.Seed)
	}
	if q.Changes.Edits != nil && slices.ContainsFunc(q.Set, func(set string) bool { return strings.HasPrefix(set, "faults") }) {
		return nil, errors.New("page: a hunt has fixed the faults of this minimized run, so they cannot be changed; go on without the hunt's changes")
	}
	return s.PlanSaved(q.Seed, q.Changes.Edits, q.Changes.Without)
}

// File is a file that the user chose, with its bytes as saved.
type File struct {
	Name string
	Data []byte
}

// maxNodes is the maximum number of nodes that the page draws.
const maxNodes = 2000

// folderOf returns a folder with the given data files.
func folderOf(files []scenario.Attachment) fstest.MapFS {
	dir := fstest.MapFS{}
	for _, f := range files {
		dir[f.Name] = &fstest.MapFile{Data: []byte(f.Text)}
	}
	return dir
}

// read returns the scenario of a request, with the overrides written into its source.
func (e Engine) read(q *Question) (s *scenario.Scenario, err error) {
	name := scenario.NameOf(q.Name+".yaml") + ".yaml"
	dir := folderOf(q.Files)
	q.Set = slices.Concat(q.Set, e.keepingLiars(q))
	q.Set = origin.WithDefaults(q.SavedBy, q.Source, q.Set)
	if len(q.Set) > 0 {
		q.Source, err = e.Catalog.Rewritten(dir, name, q.Source, q.Set, false)
		if err != nil {
			return nil, err
		}
	}
	if s, err = e.Catalog.ReadIn(dir, name, []byte(q.Source)); err == nil && s.Population() > maxNodes {
		err = fmt.Errorf("%s: got %d nodes, want at most %d in the web page; use the command for more", name, s.Population(), maxNodes)
	}
	if err == nil && q.Only > 0 {
		q.Set, q.Only = shortening(s, q.Only), 0
		return e.read(q)
	}
	return s, err
}

// recast adds the overrides that aim the faults and requests of a comparison at this run's protocol.
func (e Engine) recast(q *Question) error {
	if q.Cast == nil || q.Changes != nil { // a hunt has fixed its faults
		return nil
	}
	overrides, unmatched, err := q.Cast.Recast(func(overrides []string) (*scenario.Plan, error) {
		trial := *q
		trial.Set = slices.Concat(q.Set, overrides)
		s, err := e.read(&trial)
		if err != nil {
			return nil, err
		}
		return trial.plan(s)
	})
	q.Set = append(q.Set, overrides...)
	q.unmatched = unmatched
	return err
}

// shortening returns the overrides that end a scenario at the given time and drop everything scheduled after it.
func shortening(s *scenario.Scenario, end sim.Time) []string {
	sets := []string{"duration=" + end.String()}
	drop := func(path string, when *document.Value) {
		if when == nil {
			return
		}
		if q, ok := document.QuantityOf(when); ok && q.Value*1e9 >= float64(end) {
			sets = append(sets, path+"=null")
		}
	}
	for _, path := range []string{"warm-up", "availability.warm-up", "budget.healed", "faults", "clients.surges", "clients.requests"} {
		if v := s.Document().Given(path); v != nil {
			drop(path, v)
			for i, item := range v.Items {
				drop(document.Element(path, i), item.Get("at"))
			}
		}
	}
	if s.Budget != nil && sim.Time(s.Budget.From) >= end {
		// Dropping the key would let random faults start at once.
		sets = append(sets, "budget.from="+(end-1).String())
	}
	return sets
}
