package huntplan

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/search/known"
	"lightcone/sim"
)

// Seeds per block. Short blocks spread a small hunt over many machines. Long blocks cost less, since a hunt repeats
// the first runs of each block to check determinism, and a guided swarm learns only from the earlier runs of its block.
const (
	shortBlock   = 100
	longBlock    = 1024
	enoughBlocks = 1000
)

// Search holds the options of a scenario's hunt, as in [hunt.Hunt].
type Search struct {
	Swarm    bool `json:"swarm"`
	Unguided bool `json:"unguided"`
	Strict   bool `json:"strict"`
}

func (s Search) guided() bool { return s.Swarm && !s.Unguided }

// Scenario is the part of a plan that describes the hunt of a scenario.
type Scenario struct {
	Name   string                `json:"name"`
	Source string                `json:"source"`
	Files  []scenario.Attachment `json:"files,omitempty"`
	Set    []string              `json:"set,omitempty"`
	Code   []scenario.Code       `json:"code,omitempty"`
	Search

	Resolved *scenario.Resolved `json:"resolved,omitempty"`
}

// OfScenario plans the hunt of a scenario.
func OfScenario(s *scenario.Scenario, search Search, seeds Seeds) (*Plan, error) {
	code, err := s.Code()
	if err != nil {
		return nil, err
	}
	p := &Plan{Scenario: &Scenario{Name: s.Name, Source: s.Source(), Files: s.Files(), Set: s.Set(), Code: code, Search: search}}
	p.Scenario.Resolved = s.Resolved(s.Set())
	if search.guided() {
		return p.complete(seeds, longBlock), nil
	}
	block := max(seeds.Count()/enoughBlocks, shortBlock)
	return p.complete(seeds, min(block, longBlock)), nil
}

func (s *Scenario) about() []string {
	var files []string
	for _, f := range s.Files {
		files = append(files, f.Name+" "+shortHash([]byte(f.Text)))
	}
	lines := []string{
		"scenario " + s.Name,
		"its text " + shortHash([]byte(s.Source)),
		"files " + quoted(files),
		"settings " + quoted(s.Set),
		fmt.Sprintf("swarm %t, unguided %t, strict %t", s.Swarm, s.Unguided, s.Strict),
	}
	for _, c := range s.Code {
		lines = append(lines, c.String())
	}
	return lines
}

// ScenarioHunt runs and merges the blocks of a scenario's hunt.
type ScenarioHunt struct {
	plan     *Plan
	scenario *scenario.Scenario
	watch    scenario.Watch
}

// OpenScenario reads the plan's scenario. watch monitors its runs, and may be nil.
func (p *Plan) OpenScenario(c *scenario.Catalog, watch scenario.Watch) (*ScenarioHunt, error) {
	saved := p.Scenario
	s, err := c.ReadResolved(saved.Name, saved.Source, saved.Files, saved.Set, saved.Resolved)
	if err == nil {
		s, err = s.AsSaved(saved.Code)
	}
	if err != nil {
		return nil, err
	}
	s.Name = saved.Name
	code, err := s.Code()
	if err != nil {
		return nil, err
	}
	if err := scenario.CheckPlannedCode(saved.Code, code); err != nil {
		return nil, err
	}
	return &ScenarioHunt{plan: p, scenario: s, watch: watch}, nil
}

func (h *ScenarioHunt) hunt(seeds Seeds) *hunt.Hunt {
	search := h.plan.Scenario.Search
	return &hunt.Hunt{
		Scenario: h.scenario,
		First:    seeds.First,
		Last:     seeds.Last,
		Swarm:    search.Swarm,
		Blind:    search.Unguided,
		Strict:   search.Strict,
		Watch:    h.watch,
	}
}

// record is the result of one block. Most fields are those of [hunt.Hunted].
type record struct {
	Runs        map[sim.Verdict]int
	Checks      []hunt.Tally
	Failures    []hunt.Failure              `json:",omitempty"`
	Further     map[uint64][]result.Verdict `json:",omitempty"` // see hunt.Shards
	Drawn       map[uint64][]string         `json:",omitempty"`
	Events      uint64
	VirtualTime int64
	MoreSeconds float64 `json:",omitempty"` // the virtual time that does not fit into VirtualTime
	Quiet       int
	Silent      int
	Distinct    int
	Notes       []string `json:",omitempty"` // only in the first block
	hunt.Shortfalls
}

// Record is the [Recorder] of the hunt.
func (h *ScenarioHunt) Record(ctx context.Context, seeds Seeds) ([]byte, error) {
	block := h.hunt(seeds)
	block.KeepGoing = true
	block.Workers = 1
	block.More = func() bool { return ctx.Err() == nil }
	found, err := block.Run()
	if err != nil {
		return nil, err
	}
	r := record{
		Runs:        found.Runs,
		Checks:      found.Checks,
		Failures:    found.Failures,
		Further:     map[uint64][]result.Verdict{},
		Drawn:       map[uint64][]string{},
		Events:      found.Events,
		VirtualTime: int64(found.VirtualTime),
		MoreSeconds: found.Summary(nil, nil).VirtualTime - float64(found.VirtualTime)/1e9,
		Quiet:       found.Quiet,
		Silent:      found.Silent,
		Distinct:    found.Distinct,
		Shortfalls:  found.Shortfalls,
	}
	for _, f := range found.Failures {
		if all := found.AllOf(f); len(all) > 1 {
			r.Further[f.Seed] = all[1:]
		}
		if block.Swarm {
			r.Drawn[f.Seed] = found.Drawn(f)
		}
	}
	if seeds.First == h.plan.First {
		r.Notes = found.Notes()
	}
	return json.Marshal(r)
}

// Merged is the result of all blocks of a scenario's hunt.
type Merged struct {
	// Total has the sums of the blocks in its exported fields. Its Distinct counts a run once in each block that has
	// it, and its Novelty only marks a swarm.
	Total *hunt.Hunted
	// Notes are the caveats on the first block, which stands for the others.
	Notes []string
	// Drawn has the sampled settings of each failure, by seed.
	Drawn map[uint64][]string
	// MoreSeconds is the virtual time that does not fit into Total.
	MoreSeconds float64

	further map[uint64][]result.Verdict
}

// Merge adds up the records of all blocks.
func (h *ScenarioHunt) Merge(records [][]byte) (*Merged, error) {
	total := &hunt.Hunted{Scenario: h.scenario, First: h.plan.First, Last: h.plan.Last, Runs: map[sim.Verdict]int{}}
	if h.plan.Scenario.Swarm {
		total.Novelty = &hunt.Novelty{}
	}
	m := &Merged{Total: total, Drawn: map[uint64][]string{}, further: map[uint64][]result.Verdict{}}
	for i, line := range records {
		var r record
		if err := json.Unmarshal(line, &r); err != nil {
			return nil, fmt.Errorf("lightcone: the record of seeds %v cannot be read: %w", h.plan.block(i), err)
		}
		m.add(r)
		for _, note := range r.Notes {
			m.Notes = append(m.Notes, fmt.Sprintf("in seeds %v, %s", h.plan.block(i), note))
		}
	}
	if total.Distinct == len(records) { // the seed changes the run in no block, so all blocks have the same run
		total.Distinct = 1
	}
	return m, nil
}

func (m *Merged) add(r record) {
	total := m.Total
	total.Failures = append(total.Failures, r.Failures...)
	total.Events += r.Events
	m.MoreSeconds += r.MoreSeconds
	if t := sim.Time(r.VirtualTime); t <= math.MaxInt64-total.VirtualTime {
		total.VirtualTime += t
	} else {
		m.MoreSeconds += float64(t) / 1e9
	}
	total.Quiet += r.Quiet
	total.Silent += r.Silent
	total.Distinct += r.Distinct
	total.Shortfalls.Add(r.Shortfalls)
	for verdict, n := range r.Runs {
		total.Runs[verdict] += n
	}
	for _, check := range r.Checks {
		for verdict, n := range check.Runs {
			m.tally(check.Name)[verdict] += n
		}
	}
	maps.Copy(m.Drawn, r.Drawn)
	maps.Copy(m.further, r.Further)
}

// tally returns the counts of a check's verdicts, and adds the check if it is new.
func (m *Merged) tally(check string) map[sim.Verdict]int {
	i := slices.IndexFunc(m.Total.Checks, func(t hunt.Tally) bool { return t.Name == check })
	if i < 0 {
		i = len(m.Total.Checks)
		m.Total.Checks = append(m.Total.Checks, hunt.Tally{Name: check, Runs: map[sim.Verdict]int{}})
	}
	return m.Total.Checks[i].Runs
}

// Sort returns the merged hunt in the form in which a hunt on one machine ends, so that its failures are matched, grouped and
// minimized in the same way. list may be nil.
func (h *ScenarioHunt) Sort(ctx context.Context, m *Merged, list *known.List) (*hunt.Hunted, error) {
	whole := h.hunt(Seeds{h.plan.First, h.plan.Last})
	whole.Known = list
	return whole.Merged(ctx, hunt.Shards{Total: m.Total, Further: m.further, Block: h.plan.Block})
}
