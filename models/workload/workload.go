package workload

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Workload describes which requests one client sends, and when.
type Workload struct {
	Arrivals Arrivals  // the arrivals of an open loop; nil means a closed loop
	Think    dist.Dist // for a closed loop, the time from a response to the next request, in ns; nil means none
	Keys     Keys
	Mix      Mix
	Ops      uint64 // the number of operations; 0 means unlimited
}

// Ask is one request to send.
type Ask struct {
	Wait  time.Duration // the time since the last request if Open is set, and otherwise since the last response
	Open  bool
	Kind  Kind
	Key   string // k0, k1, ..., or the recorded key
	Value string // the value of a recorded write
}

// These keys give each sampled field of an Ask its own random stream.
const (
	forWait uint64 = 1 + iota
	forKind
	forKey
)

// forPhase is the key of the random stream of [InTurn].
const forPhase uint64 = 0x7068617365

// Next returns request n, counting from 0, or false if there are no more. It takes exactly one draw from r, and derives
// all other randomness from that.
func (w Workload) Next(n uint64, r *sim.Rand) (ask Ask, ok bool) {
	if w.Ops > 0 && n >= w.Ops {
		return Ask{}, false
	}
	name := r.Uint64()
	// The streams borrow the memory of r, since each would otherwise be allocated.
	callers := *r
	*r = sim.NewRand(name, forWait)
	ask.Wait = w.wait(n, r)
	*r = sim.NewRand(name, forKind)
	ask.Kind = w.Mix.draw(r)
	*r = sim.NewRand(name, forKey)
	ask.Key = KeyName(w.Keys.Draw(r))
	*r = callers
	ask.Open = w.Arrivals != nil
	return ask, true
}

func (w *Workload) wait(n uint64, r *sim.Rand) time.Duration {
	switch {
	case w.Arrivals != nil && n == 0:
		return w.Arrivals.First(r)
	case w.Arrivals != nil:
		return w.Arrivals.Gap(r)
	case w.Think != nil:
		return dist.Duration(w.Think, r)
	}
	return 0
}

// KeyName returns the name of key i.
func KeyName(i int64) string {
	const first = "k0k1k2k3k4k5k6k7k8k9" // avoids allocating for the few hottest keys
	if 0 <= i && i < 10 {
		return first[2*i : 2*i+2]
	}
	return "k" + strconv.FormatInt(i, 10)
}

// Validate reports every problem with the workload.
func (w Workload) Validate() error {
	var errs []error
	if w.Arrivals != nil && w.Think != nil {
		errs = append(errs, errors.New("workload: Workload has Arrivals and Think, want one of them: an open loop or a closed one"))
	}
	if w.Arrivals != nil {
		errs = append(errs, w.Arrivals.Validate())
	}
	if w.Think != nil {
		if err := w.Think.Validate(); err != nil {
			errs = append(errs, fmt.Errorf("workload: Workload.Think: %w", err))
		}
	}
	if w.Keys == nil {
		errs = append(errs, errors.New("workload: Workload.Keys is nil, want a key distribution"))
	} else {
		errs = append(errs, w.Keys.Validate())
	}
	return errors.Join(append(errs, w.Mix.Validate())...)
}
