package fault_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"lightcone/internal/testkit/relation"
	"lightcone/internal/testkit/tier"
	"lightcone/sim"
)

// The documented behavior that limits the relations of the engine.
const (
	stepShufflesTimers  relation.Exemption = "sim.StepClock: Config.Shuffle reorders the timers that expire together"
	clockRequeuesTimers relation.Exemption = "sim.StepClock: the timers that a Resume releases just as the clock changes are simultaneous events"
	pauseHoldsSends     relation.Exemption = "sim.Pause: only a node with a processor keeps the messages that waited for a write"
	holdIsOvertaken     relation.Exemption = "sim.Hold: after For, new messages overtake those that are held"
	oneHoldAtATime      relation.Exemption = "sim.Hold: another Hold catches a held message only at its release"
	askNeedsNodeUp      relation.Exemption = "sim.Ask: it has no effect if the node is down"
	resetNeedsNodeDown  relation.Exemption = "sim.ResetClock: it has no effect if the node is up"
	askIsAnEvent        relation.Exemption = "sim.Config.Shuffle: simultaneous events, such as a request and a timer, run in the order of scheduling"
	diskIsReplaced      relation.Exemption = "sim.Backup, sim.LoseDisk, sim.OldDisk and sim.Rot: each acts on what is stored at that moment"
	tearsWhileActive    relation.Exemption = "sim.TearWrites: it tears the writes that a crash interrupts while it is active"
	oneCrashIsArmed     relation.Exemption = "sim.CrashDuring: the node crashes in its next handler, so only one After can apply"
	reseedIsForFuture   relation.Exemption = "sim.Reseed: it changes only the random choices that come after it"
)

// testRelation checks a relation on the sample of the selected tier.
func testRelation[P relation.Part](t *testing.T, rel relation.Relation[P]) {
	t.Helper()
	rel.Test(t, tier.Offset(), tier.Size(80, 300, 2000))
}

// anyPair reports whether the condition holds for two different faults, in either order.
func anyPair(pieces []piece, holds func(a, b piece) bool) bool {
	for _, a := range pieces {
		for _, b := range pieces {
			if a.isFault() && b.isFault() && a != b && holds(a, b) {
				return true
			}
		}
	}
	return false
}

// changesClockAtRelease reports whether a node's clock changes just as its waiting timers are released.
func changesClockAtRelease(pieces []piece) bool {
	return anyPair(pieces, func(change, wait piece) bool {
		isWait := wait.kind == "Pause" || wait.kind == "Slow"
		drifts := change.kind == "Drift" && (change.from == wait.to || change.to == wait.to)
		steps := change.kind == "StepClock" && change.from == wait.to
		return isWait && change.node == wait.node && (drifts || steps)
	})
}

// shufflesTimers reports whether a change of a clock can make timers expire together in a world that shuffles them.
func shufflesTimers(pieces []piece) bool {
	return hasKind(pieces, withShuffle) && (hasKind(pieces, "StepClock") || changesClockAtRelease(pieces))
}

// compareVariant compares a case with a variant of it.
func compareVariant(seed uint64, pieces []piece, v variant) error {
	return compareTraces(traceOf(seed, pieces, variant{}), traceOf(seed, pieces, v))
}

// whyOrderMatters returns the documented behavior by which the order of two simultaneous faults matters, or nil.
func whyOrderMatters(a, b piece) error {
	is := func(p piece, kinds ...string) bool { return slices.Contains(kinds, p.kind) }
	_, crashes := sim.Undo(b.action(baseTick)).(sim.Recover)
	switch {
	case is(a, "Hold") && is(b, "Hold"):
		return oneHoldAtATime
	case is(a, "Reseed") && (crashes || is(b, "Ask", "StepClock")): // Config.Shuffle places the events of those two at random
		return reseedIsForFuture
	case a.node != b.node:
		return nil
	case is(a, "TearWrites") && crashes:
		return tearsWhileActive
	case is(a, "CrashDuring") && is(b, "CrashDuring"):
		return oneCrashIsArmed
	case is(a, "ResetClock") && crashes:
		return resetNeedsNodeDown
	case is(a, "Ask") && crashes:
		return askNeedsNodeUp
	case is(a, "Ask") && is(b, "StepClock"):
		return askIsAnEvent
	case is(a, "Backup", "Rot", "OldDisk") && is(b, "Backup", "LoseDisk", "OldDisk"):
		return diskIsReplaced
	case is(a, "Backup", "Rot") && crashes: // the crash may keep or tear a write in flight
		return diskIsReplaced
	}
	return nil
}

func TestRelationSimultaneousFaultsCommute(t *testing.T) {
	check := func(seed uint64, pieces []piece) error {
		if hasKind(pieces, "Ask") && changesClockAtRelease(pieces) {
			return clockRequeuesTimers
		}
		for _, a := range pieces {
			for _, b := range pieces {
				if !a.isFault() || a == b || a.from != b.from {
					continue
				}
				if reason := whyOrderMatters(a, b); reason != nil {
					return reason
				}
			}
		}
		return compareVariant(seed, pieces, variant{isReversed: true})
	}
	testRelation(t, relation.Relation[piece]{Generate: generatePieces, Check: check})
}

func TestRelationScalingAllTimesScalesTheRun(t *testing.T) {
	check := func(seed uint64, pieces []piece) error {
		if shufflesTimers(pieces) {
			return stepShufflesTimers
		}
		return compareVariant(seed, pieces, variant{scale: 3})
	}
	testRelation(t, relation.Relation[piece]{Generate: generatePieces, Check: check})
}

func TestRelationClocksAheadChangeNoEvent(t *testing.T) {
	check := func(seed uint64, pieces []piece) error {
		return compareVariant(seed, pieces, variant{shift: time.Hour})
	}
	testRelation(t, relation.Relation[piece]{Generate: generatePieces, Check: check})
}

// The traces include the durations that the probes measure on both clocks.
func TestRelationShiftingAllClocksChangesNoDuration(t *testing.T) {
	// Only a fault of a clock computes with its readings, so every case has one.
	generate := func(r *sim.Rand) []piece {
		extra := extraFault(r, "Drift", "StepClock", "StepWall")
		extra.to += 30
		return append(generatePieces(r), extra)
	}
	check := func(seed uint64, pieces []piece) error {
		// The clocks stay below zero, pass zero during the run, or stay above zero.
		shifts := []time.Duration{-1000 * time.Hour, -time.Minute, -37*baseTick - 1, -1, 1000 * time.Hour}
		shift := shifts[seed%uint64(len(shifts))]
		return compareVariant(seed, pieces, variant{shift: shift})
	}
	testRelation(t, relation.Relation[piece]{Generate: generate, Check: check})
}

func TestRelationFreeProcessorIsNoProcessor(t *testing.T) {
	// A processor of the case's own would leave nothing to compare. As sim.Slow states, a node with a processor is slowed
	// in another way. Config.Shuffle orders simultaneous events at random, and a processor adds such events.
	generate := func(r *sim.Rand) []piece {
		return slices.DeleteFunc(generatePieces(r), func(p piece) bool {
			return p.kind == withProcessor || p.kind == "Slow" || p.kind == withShuffle
		})
	}
	check := func(seed uint64, pieces []piece) error {
		waitsForWrites := hasKind(pieces, withParallelDisk, withSerialDisk, withGroupCommit, "FullDisk")
		switch {
		case hasKind(pieces, "Pause") && waitsForWrites:
			return pauseHoldsSends
		case changesClockAtRelease(pieces):
			return clockRequeuesTimers
		}
		return compareVariant(seed, pieces, variant{freeProcessors: true})
	}
	testRelation(t, relation.Relation[piece]{Generate: generate, Check: check, MinApplied: 0.4})
}

const extraName = "extra"

// extraFault returns a fault of no length, at a tick at which no generated fault starts or ends.
func extraFault(r *sim.Rand, kinds ...string) piece {
	at := 5 + 10*r.IntN(6)
	return piece{
		kind:    relation.Pick(r, kinds...),
		node:    sim.NodeID(r.IntN(2)),
		from:    at,
		to:      at,
		name:    extraName,
		isOther: r.Bool(0.5),
	}
}

// compareWithoutExtra compares a case with the same case without its extra fault.
func compareWithoutExtra(seed uint64, pieces []piece) error {
	without := slices.DeleteFunc(slices.Clone(pieces), func(p piece) bool { return p.name == extraName })
	return compareTraces(traceOf(seed, without, variant{}), traceOf(seed, pieces, variant{}))
}

func TestRelationFaultOfNoLengthLeavesNoTrace(t *testing.T) {
	// Only a Heal ends exactly one fault. A Recover or a Resume would end the other crashes or pauses of its node too.
	healable := slices.DeleteFunc(faultKinds(), func(kind string) bool {
		_, isHeal := sim.Undo(piece{kind: kind}.action(baseTick)).(sim.Heal)
		return !isHeal
	})
	generate := func(r *sim.Rand) []piece { return append(generatePieces(r), extraFault(r, healable...)) }
	testRelation(t, relation.Relation[piece]{Generate: generate, Check: compareWithoutExtra})
}

func TestRelationFaultOnBystanderIsInvisible(t *testing.T) {
	// A Reseed has no target.
	targeted := slices.DeleteFunc(faultKinds(), func(kind string) bool { return kind == "Reseed" })
	generate := func(r *sim.Rand) []piece {
		extra := extraFault(r, targeted...)
		extra.node = bystander
		extra.to += 40
		return append(generatePieces(r), extra)
	}
	testRelation(t, relation.Relation[piece]{Generate: generate, Check: compareWithoutExtra})
}

func TestRelationForkContinuesIdentically(t *testing.T) {
	check := func(seed uint64, pieces []piece) error {
		cfg := configOf(seed, pieces, variant{isRound: seed%2 == 0})
		want := digestOf(newWorld(cfg))

		// Faults start and end from tick 10 to tick 80.
		forkTick := 5 + seed*7%80
		original := newWorld(cfg)
		original.RunUntil(sim.Time(forkTick) * sim.Time(baseTick))
		original.Steps(seed % 3) // may stop between simultaneous events
		fork, err := original.Fork()
		if err != nil {
			return err
		}
		if got := digestOf(fork); got != want {
			return fmt.Errorf("a fork at tick %d has the digest %x, want %x", forkTick, got, want)
		}
		if got := digestOf(original); got != want {
			return fmt.Errorf("after a fork at tick %d, the original has the digest %x, want %x", forkTick, got, want)
		}
		return nil
	}
	testRelation(t, relation.Relation[piece]{Generate: generatePieces, Check: check})
}

// firstViolation runs a case in which many events coincide, and returns the first error of check.
func firstViolation(seed uint64, pieces []piece, check func(*sim.Event) error) (err error) {
	observeProbes(seed, pieces, variant{isRound: true}, func(e *sim.Event) {
		if err == nil {
			err = check(e)
		}
	})
	return err
}

func TestRelationLinksStayFIFO(t *testing.T) {
	check := func(seed uint64, pieces []piece) error {
		if slices.ContainsFunc(pieces, func(p piece) bool { return p.kind == "Hold" && p.isOther }) {
			return holdIsOvertaken
		}
		var latest [probes][probes]serial
		return firstViolation(seed, pieces, func(e *sim.Event) error {
			got, ok := e.Value.(serial)
			if e.Kind != sim.Deliver || !ok {
				return nil
			}
			before := latest[e.From][e.To]
			latest[e.From][e.To] = got
			isSameIncarnation := got.incarnation == before.incarnation
			if got.incarnation < before.incarnation || isSameIncarnation && got.number <= before.number {
				return fmt.Errorf("at %v, %v->%v delivers %+v after %+v", e.Time, e.From, e.To, got, before)
			}
			return nil
		})
	}
	testRelation(t, relation.Relation[piece]{Generate: generatePieces, Check: check})
}

func TestRelationTimersFireInOrderAndNeverEarly(t *testing.T) {
	check := func(seed uint64, pieces []piece) error {
		if shufflesTimers(pieces) {
			return stepShufflesTimers
		}
		latest := map[sim.NodeID]sim.Local{} // the latest deadline that has fired
		return firstViolation(seed, pieces, func(e *sim.Event) error {
			if e.Kind == sim.Crashed { // the clock may start again at 0
				delete(latest, e.Node)
			}
			if e.Kind != sim.Timeout {
				return nil
			}
			set := e.Value.(alarm)
			deadline := set.now + sim.Local(set.after)
			if e.Local < deadline {
				return fmt.Errorf("at %v, a timer of %v fires %v early", e.Time, e.Node, time.Duration(deadline-e.Local))
			}
			before, ok := latest[e.Node]
			latest[e.Node] = deadline
			if ok && time.Duration(before-deadline) > roundingError && !releasesBacklog(pieces, e) {
				return fmt.Errorf("at %v, the timer of %v for %v fires after that for %v", e.Time, e.Node, deadline, before)
			}
			return nil
		})
	}
	testRelation(t, relation.Relation[piece]{Generate: generatePieces, Check: check})
}

// releasesBacklog reports whether a pause or a Slow of the event's node ends at the event's time. As sim.Resume states, a timer
// that is due at that instant may come before those that have waited.
func releasesBacklog(pieces []piece, e *sim.Event) bool {
	return slices.ContainsFunc(pieces, func(p piece) bool {
		isWait := p.kind == "Pause" || p.kind == "Slow"
		return isWait && p.node == e.Node && e.Time == sim.Time(p.to)*sim.Time(baseTick)
	})
}

// Each handler of a probe writes at most once, so each write needs a sync of its own.
func TestRelationSerialDiskStaysSerial(t *testing.T) {
	generate := func(r *sim.Rand) []piece {
		return slices.DeleteFunc(generatePieces(r), func(p piece) bool {
			return p.kind == withParallelDisk || p.kind == withSerialDisk || p.kind == withGroupCommit
		})
	}
	check := func(seed uint64, pieces []piece) error {
		pieces = append(slices.Clone(pieces), piece{kind: withSerialDisk})
		latest := map[sim.NodeID]sim.Time{}
		return firstViolation(seed, pieces, func(e *sim.Event) error {
			if e.Kind != sim.Durable {
				return nil
			}
			if before, ok := latest[e.Node]; ok && before == e.Time {
				return fmt.Errorf("at %v, two handlers of %v share a sync", e.Time, e.Node)
			}
			latest[e.Node] = e.Time
			return nil
		})
	}
	testRelation(t, relation.Relation[piece]{Generate: generate, Check: check})
}
