package scenario

import (
	"slices"

	"lightcone/experiments/scenario/internal/notes"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/runlog"
	"lightcone/internal/analysis/unmodeled"
	"lightcone/internal/input/document"
)

func (c *checker) notModeled() {
	if c.system != nil && c.NotModeled != nil {
		c.bad("$.not-modeled", "this key without a protocol", "it only with a protocol")
		return
	}
	if c.system != nil && c.Decides != nil {
		c.bad("$.decides", "this key without a protocol", "it only with a protocol")
		return
	}
	params := c.Params
	protocol, isKnown := c.entry()
	lacksLeader := isKnown && protocol.LeadingRole() == ""
	if name := c.document.Get("protocol"); name != nil && name.Src.File == document.SetFile {
		// The entries were written for another protocol.
		params = nil
		lacksLeader = false
	}
	for i, gap := range c.NotModeled {
		entry := document.Element("$.not-modeled", i)
		bad := func(path, got, want string) { c.bad(entry+path, got, want) }
		if !c.isInvalid(entry) {
			gap.Check(unmodeled.Checker{Params: params, LacksLeader: lacksLeader, Bad: bad, OneOf: document.OneOf})
		}
	}
}

// gapSource is the notes.Source for the gaps that a run touches.
type gapSource struct{ *unmodeled.Watch }

func (g gapSource) Caveats(notes.Run) []caveats.Note { return g.Notes() }

func (p *Plan) watchGaps(log *runlog.Log) gapSource {
	s := p.Scenario
	setup := unmodeled.NewSetup(s.Declaration(), s.Params, p.Instance, s.Layout())
	return gapSource{unmodeled.NewWatch(log, setup, s.NotModeled, s.Decides)}
}

// skipsSyncs reports whether the real system acknowledges a write without waiting for its disk. A fault of a disk needs the
// latency anyway, and its run is not modeled.
func (s *Scenario) skipsSyncs() bool {
	slowsDisk := func(f Fault) bool { return f.Kind == "disk-slow" }
	return s.Decides != nil && !s.Decides.SyncsWrites && !slices.ContainsFunc(s.Faults, slowsDisk)
}
