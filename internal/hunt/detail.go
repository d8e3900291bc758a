package hunt

import (
	"reflect"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/search"
	"lightcone/internal/search/abstract"
	examined "lightcone/internal/search/hunted"
	"lightcone/internal/search/rerun"
	"lightcone/sim"
)

// messageFault is a fault that the network applied to one message.
type messageFault struct {
	name   sim.MessageName
	at     sim.Time
	kind   reflect.Type // nil for sim.Words
	copies []sim.Copy
}

// ran is the part of a run's outcome that a hunt keeps.
type ran struct {
	seed     uint64
	digest   uint64
	verdicts []result.Verdict
	events   uint64
	now      sim.Time
	quiet    bool
	silent   bool
	reserved []string // the kinds of its caveats

	idle      bool // it handled no message and no timer
	faultless bool // no fault was injected
	steady    bool // a limit has stopped it, and it was only long; see mayDrop

	goals        examined.Goals // what its ready-made properties have had to check
	randomFaults examined.Goals // see randomFaultsOf; nil in a swarm
	variety      examined.Variety

	tried search.Tried

	trial  *search.Trial    // set if settings were sampled
	visits []abstract.Visit // the abstract states that a swarm run reached
	from   sim.Time         // when the run diverges from an earlier one; 0 if it is independent
}

// worst returns the verdict of the run. A Sometimes property that was not reached does not count.
func (r *ran) worst() sim.Verdict {
	worst := sim.Pass
	for _, v := range r.verdicts {
		if v.Verdict != sim.Unseen {
			worst = max(worst, v.Verdict)
		}
	}
	return worst
}

// detail is what a run of a scenario adds to its search.Outcome.
type detail struct {
	*scenario.Outcome
	log           *rerun.Log     // nil unless reruns are compared with it
	messageFaults []messageFault // only while minimizing
	ran           *ran           // only while hunting
	strict        bool           // only while hunting
	observed      search.Facts   // what only an observer can tell; see observe
}

// exceeds reports whether the trial's own limit has ended the run.
func (d *detail) exceeds(t search.Trial) bool {
	return d.Result.Verdict == sim.LimitReached && t.MaxEvents > 0 && d.Result.Events >= t.MaxEvents
}

func detailOf(o *search.Outcome) *detail { return o.Detail.(*detail) }
