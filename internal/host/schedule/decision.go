package schedule

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"time"

	"lightcone/sim"
)

// Position is a place in the life of a goroutine. It keeps its meaning when the rest of the schedule changes.
type Position struct {
	Task  uint64 // the goroutine's key
	Point uint64 // how many switch points it has reached
	Stops uint64 // how often it has stopped by itself since that point
}

// reached reports whether a goroutine at p has reached a position of its own.
func (p Position) reached(goal Position) bool {
	return cmp.Or(cmp.Compare(p.Point, goal.Point), cmp.Compare(p.Stops, goal.Stops)) >= 0
}

// Idle is the position that no goroutine reaches. A goroutine that waits for it runs when no other can.
var Idle = Position{Point: math.MaxUint64}

// Decision is a deviation from the default schedule: a goroutine waits at a position, although it could run.
type Decision struct {
	At    Position
	Delay time.Duration // for how long it waits; if 0, it waits for Until
	Until Position      // of another goroutine, or Idle
	First bool          // when it has waited for Until, it runs before all others; only a script may say so
	Time  sim.Time      // when the decision was made; replaying ignores it
}

// Decisions is a schedule. Its text form is compact, since a run may make a million decisions.
type Decisions []Decision

// Delays returns the decisions that make a goroutine wait for some time. The result is never nil.
func (all Decisions) Delays() Decisions {
	return slices.DeleteFunc(append(Decisions{}, all...), func(d Decision) bool { return d.Delay == 0 })
}

const wordsPerDecision = 9

func (all Decisions) MarshalText() ([]byte, error) {
	var b []byte
	for _, d := range all {
		words := [wordsPerDecision]uint64{
			d.At.Task, d.At.Point, d.At.Stops, uint64(d.Delay), d.Until.Task, d.Until.Point, d.Until.Stops, uint64(d.Time),
		}
		if d.First {
			words[wordsPerDecision-1] = 1
		}
		for _, word := range words {
			b = binary.AppendUvarint(b, word)
		}
	}
	return base64.StdEncoding.AppendEncode(nil, b), nil
}

func (all *Decisions) UnmarshalText(text []byte) error {
	b, err := base64.StdEncoding.AppendDecode(nil, text)
	if err != nil {
		return err
	}
	*all = Decisions{}
	for len(b) > 0 {
		var w [wordsPerDecision]uint64
		for i := range w {
			word, size := binary.Uvarint(b)
			if size <= 0 {
				return errors.New("schedule: the list of decisions is cut off")
			}
			w[i] = word
			b = b[size:]
		}
		*all = append(*all, Decision{
			At:    Position{w[0], w[1], w[2]},
			Delay: time.Duration(w[3]),
			Until: Position{w[4], w[5], w[6]},
			Time:  sim.Time(w[7]),
			First: w[8] == 1,
		})
	}
	return nil
}
