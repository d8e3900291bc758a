package process

import (
	"os"
	"runtime"
	"runtime/pprof"
	"strings"
	"testing"
)

var sink []byte

// A system call makes the simulator allocate, which must not count.
func TestAllocsPerRunCountsOnlyTheProgram(t *testing.T) {
	f, err := os.Open("defaults.conf")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	got := testing.AllocsPerRun(100, func() {
		sink = make([]byte, 64)
		f.ReadAt(sink[:1], 0)
	})
	if got != 1 {
		t.Errorf("%v allocations per run, want 1", got)
	}
}

func TestGOMAXPROCSKeepsSetting(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
	if got := runtime.GOMAXPROCS(0); got != 3 {
		t.Errorf("GOMAXPROCS is %d, want 3", got)
	}
}

func TestGoroutineProfileShowsOnlyTheProgram(t *testing.T) {
	var profile strings.Builder
	if err := pprof.Lookup("goroutine").WriteTo(&profile, 1); err != nil {
		t.Fatal(err)
	}
	if text := profile.String(); !strings.Contains(text, t.Name()) || strings.Contains(text, "/guest.") {
		t.Errorf("the profile lacks the test, or shows the simulator:\n%s", text)
	}
}
