package simtest

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"lightcone/internal/host/retest"
	"lightcone/internal/search/rerun"
	"lightcone/sim"
)

const adviceWithoutMain = `
    To make map order, random numbers and time.Now repeat without editing the code, add this line to a test file:
      func TestMain(m *testing.M) { simtest.Main(m) }`

const causesWithMain = `
    Likely causes, which simtest.Main does not control:
      - a goroutine, or a timer of package time: do the work in the handler
      - state that outlives a run, such as a package variable or a sync.Pool: in a property, use sim.Remembering
      - a value from outside the run, such as the process ID, the time at startup or a random number in the test function
      - addresses, as in the order of a map that has had more than 8 keys with pointers`

// nondeterministic converts an error from a rerun into a test failure.
func nondeterministic(seed uint64, err error) error {
	if !retest.Patched {
		return fmt.Errorf("seed %d: %v\n    %w%s", seed, sim.Nondeterminism, err, adviceWithoutMain)
	}
	difference := err.Error()
	if m, ok := errors.AsType[*rerun.Mismatch](err); ok { // Main rules out most of the causes that its text lists
		difference = strings.Replace(difference, m.Error(), m.Difference(), 1)
	}
	return fmt.Errorf("seed %d: %v\n    %s%s", seed, sim.Nondeterminism, difference, causesWithMain)
}

// hazards collects what handlers do that Main cannot make repeat. A hazard alone is no failure: a handler may wait for its
// goroutines, or only add up the values of a map.
type hazards struct {
	mu     sync.Mutex
	places map[string]string // the first place of each kind of hazard
}

// note is called by the patched runtime, on the handler's stack.
func (h *hazards) note(what string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.places == nil {
		h.places = map[string]string{}
	}
	if h.places[what] == "" {
		h.places[what] = callerOfRuntime()
	}
}

// callerOfRuntime describes the code outside the standard library that has made the runtime call back.
func callerOfRuntime() string {
	var stack [32]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(0, stack[:])])
	frame, more := frames.Next()
	standard := path.Dir(path.Dir(frame.File)) + "/" // this frame is runtime.Callers
	for more && frame.Function != "runtime.simWarn" {
		frame, more = frames.Next()
	}
	// With -trimpath, only the name of a function tells where it is from.
	for more && (strings.HasPrefix(frame.File, standard) || strings.HasPrefix(frame.Function, "runtime.")) {
		frame, more = frames.Next()
	}
	return fmt.Sprintf("%s:%d (%s)", frame.File, frame.Line, path.Base(frame.Function))
}

func (h *hazards) log(t testing.TB) {
	t.Helper()
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, what := range slices.Sorted(maps.Keys(h.places)) {
		t.Logf("not controlled by the seed: a handler %s, at %s", what, h.places[what])
	}
}
