package scenario

import (
	"lightcone/experiments/document"
	"lightcone/experiments/scenario/internal/notes"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/unmodeled"
)

func (c *checker) notModeled() {
	if c.system != nil && c.NotModeled != nil {
		c.bad("$.not-modeled", "this key without a protocol", "it only with a protocol")
		return
	}
	params := c.Params
	if protocol := c.document.Get("protocol"); protocol != nil && protocol.Src.File == document.SetFile {
		params = nil // the entries were written for another protocol
	}
	for i, gap := range c.NotModeled {
		entry := document.Element("$.not-modeled", i)
		bad := func(path, got, want string) { c.bad(entry+path, got, want) }
		if !c.isInvalid(entry) {
			gap.Check(unmodeled.Checker{Params: params, Bad: bad, OneOf: document.OneOf})
		}
	}
}

// gapSource is the notes.Source for the gaps that a run touches.
type gapSource struct{ *unmodeled.Watch }

func (g gapSource) Caveats(notes.Run) []caveats.Note { return g.Notes() }

func (p *Plan) watchGaps() gapSource {
	s := p.Scenario
	setup := unmodeled.NewSetup(s.Declaration(), s.Params, p.Instance, s.Layout())
	return gapSource{unmodeled.NewWatch(setup, s.NotModeled)}
}
