package process

import (
	"errors"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func TestParseSetting(t *testing.T) {
	t.Run("valid", func(t *testing.T) {
		for _, want := range []Setting{{"name", "orders"}, {"empty", ""}} {
			t.Run(want.Key, func(t *testing.T) {
				got, err := ParseSetting(want.String())
				if err != nil || got != want {
					t.Errorf("got %v, %v; want %v", got, err, want)
				}
			})
		}
	})
	t.Run("missing key", func(t *testing.T) {
		if _, err := ParseSetting("=3"); err == nil {
			t.Error("got no error")
		}
	})
}

// issuedIDs holds the IDs that the parallel tests have received.
var issuedIDs sync.Map

func checkIDsAreUnique(t *testing.T) {
	t.Helper()
	for range 10 {
		id := NextID()
		if owner, taken := issuedIDs.LoadOrStore(id, t.Name()); taken {
			t.Errorf("ID %d was already issued to %s", id, owner)
		}
	}
}

func TestParallelOrdersGetUniqueIDs(t *testing.T) {
	t.Parallel()
	checkIDsAreUnique(t)
}

func TestParallelInvoicesGetUniqueIDs(t *testing.T) {
	t.Parallel()
	checkIDsAreUnique(t)
}

func TestParallelSubtestsRunBetweenParentAndCleanup(t *testing.T) {
	t.Parallel()
	var parentReturned atomic.Bool
	defer parentReturned.Store(true)
	var unfinished atomic.Int32
	t.Cleanup(func() {
		if got := unfinished.Load(); got != 0 {
			t.Errorf("%d subtests are unfinished at cleanup, want 0", got)
		}
	})

	for _, name := range []string{"first", "second", "third"} {
		t.Run(name, func(t *testing.T) {
			unfinished.Add(1)
			defer unfinished.Add(-1)
			t.Parallel()
			if !parentReturned.Load() {
				t.Error("the subtest resumed before its parent returned")
			}
			checkIDsAreUnique(t)
		})
	}
}

func TestSkipEndsTest(t *testing.T) {
	t.Skip("this test always skips itself")
	t.Error("the test continued after Skip")
}

func TestCleanupsRunInReverseOrderAfterSkip(t *testing.T) {
	var order []string
	t.Run("skipped", func(t *testing.T) {
		t.Cleanup(func() { order = append(order, "database") })
		t.Cleanup(func() { order = append(order, "server") })
		t.Skip("this subtest always skips itself")
	})
	if want := []string{"server", "database"}; !slices.Equal(order, want) {
		t.Errorf("the cleanups ran in the order %q, want %q", order, want)
	}
}

func TestTempDirIsRemoved(t *testing.T) {
	var dir string
	t.Run("write", func(t *testing.T) {
		dir = t.TempDir()
		if err := os.MkdirAll(filepath.Join(dir, "wal"), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, "wal", "0001"), []byte("entry"), 0o600); err != nil {
			t.Fatal(err)
		}
	})
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("Stat returned %v after the subtest, want %v", err, fs.ErrNotExist)
	}
}

func TestSetenvIsUndone(t *testing.T) {
	const name = "CORPUS_LOG_LEVEL"
	t.Setenv(name, "info")
	t.Run("override", func(t *testing.T) {
		t.Setenv(name, "debug")
		if got := os.Getenv(name); got != "debug" {
			t.Errorf("%s is %q, want %q", name, got, "debug")
		}
	})
	if got := os.Getenv(name); got != "info" {
		t.Errorf("%s is %q after the subtest, want %q", name, got, "info")
	}
}

func TestChdirIsUndone(t *testing.T) {
	t.Run("testdata", func(t *testing.T) {
		t.Chdir("testdata")
		if got := readFile(t, "service.conf"); got != serviceConf {
			t.Errorf("read %q, want %q", got, serviceConf)
		}
	})
	t.Run("temporary folder", func(t *testing.T) {
		dir := t.TempDir()
		t.Chdir(dir)
		if err := os.WriteFile("pid", []byte("42"), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := readFile(t, filepath.Join(dir, "pid")); got != "42" {
			t.Errorf("read %q, want %q", got, "42")
		}
	})
	if got := readFile(t, "defaults.conf"); got != Defaults {
		t.Errorf("read %q after the subtests, want %q", got, Defaults)
	}
}

func TestContextIsCanceledBeforeCleanup(t *testing.T) {
	ctx := t.Context()
	var wg sync.WaitGroup
	wg.Go(func() { <-ctx.Done() })
	t.Cleanup(wg.Wait)

	if err := ctx.Err(); err != nil {
		t.Errorf("the context ended during the test: %v", err)
	}
}

func TestDeadlineFollowsTimeoutFlag(t *testing.T) {
	timeout := flag.Lookup("test.timeout").Value.(flag.Getter).Get().(time.Duration)
	deadline, ok := t.Deadline()
	if ok != (timeout > 0) {
		t.Fatalf("Deadline reports %v with a timeout of %v", ok, timeout)
	}
	if !ok {
		return
	}
	if left := time.Until(deadline); left <= 0 || left > timeout {
		t.Errorf("the deadline is in %v, want it within the next %v", left, timeout)
	}
}

func FuzzSettingRoundTrip(f *testing.F) {
	f.Add("name=orders")
	f.Add("no separator")
	f.Fuzz(func(t *testing.T, line string) {
		setting, err := ParseSetting(line)
		if err != nil {
			return
		}
		if got := setting.String(); got != line {
			t.Errorf("%q became %q", line, got)
		}
	})
}
