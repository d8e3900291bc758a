package batch

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// record returns the result of a test run: a number that depends only on the run's name, and some text.
func record(j Job) string {
	h := fnv.New32a()
	fmt.Fprintf(h, "%d/%d", j.Point, j.Replication)
	return fmt.Sprintf("%d a run, and \"what\" it measured: %d", h.Sum32()%10, h.Sum32())
}

// fixed is a task with 5 points of 9 replications each, except that the fourth point has none.
func fixed() Task {
	return Task{
		Key: "fixed", About: []string{"scenario: toy", "seeds: 1..9"}, Points: 5,
		Need: func(p int, _ [][]byte) int {
			if p == 3 {
				return 0
			}
			return 9
		},
		Run: func(j Job) ([]byte, error) { return []byte(record(j)), nil },
	}
}

// sequential is a task whose points request three more runs at a time, until the first digits of their records add up
// to 40.
func sequential() Task {
	t := fixed()
	t.Key, t.Sequential = "sequential", true
	t.Need = func(_ int, records [][]byte) int {
		sum := 0
		for _, r := range records {
			sum += int(r[0] - '0')
		}
		if sum >= 40 {
			return len(records)
		}
		return len(records) + 3
	}
	return t
}

// obvious executes the runs of a task sequentially.
func obvious(t Task) Records {
	all := make(Records, t.Points)
	for p := range all {
		for {
			n := t.Need(p, all[p])
			if n <= len(all[p]) {
				break
			}
			for r := len(all[p]); r < n; r++ {
				record, err := t.Run(Job{p, r})
				if err != nil {
					panic(err)
				}
				all[p] = append(all[p], record)
			}
			if !t.Sequential {
				break
			}
		}
	}
	return all
}

func lines(r Records) string {
	var b strings.Builder
	for p, point := range r {
		for i, record := range point {
			fmt.Fprintf(&b, "%d %d %s\n", p, i, record)
		}
	}
	return b.String()
}

func total(r Records) (n int) {
	for _, point := range r {
		n += len(point)
	}
	return n
}

// small returns a task with only its first two points, and at most four replications.
func small(t Task) Task {
	need := t.Need
	t.Points, t.Need = 2, func(p int, records [][]byte) int { return min(need(p, records), 4) }
	return t
}

// workDir returns a temporary directory, on an in-memory file system if there is one, because the tests sync files
// thousands of times.
func workDir(t *testing.T) string {
	t.Helper()
	const memory = "/dev/shm"
	if _, err := os.Stat(memory); err != nil {
		return t.TempDir()
	}
	dir, err := os.MkdirTemp(memory, "batch")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { require.NoError(t, os.RemoveAll(dir)) })
	return dir
}

func eachTask(t *testing.T, test func(t *testing.T, task Task)) {
	for _, task := range []Task{fixed(), sequential()} {
		t.Run(task.Key, func(t *testing.T) { test(t, task) })
	}
}

func TestAnyNumberOfWorkers(t *testing.T) {
	eachTask(t, func(t *testing.T, task Task) {
		for workers := range 9 {
			got, err := Run(t.Context(), workDir(t), task, Options{Workers: workers})
			require.NoError(t, err)
			require.Equal(t, lines(obvious(task)), lines(got))
		}
	})
}

func TestAnyNumberOfParts(t *testing.T) {
	eachTask(t, func(t *testing.T, task Task) {
		for _, n := range []int{1, 2, 7, 100} {
			dir := workDir(t)
			runs := atomic.Int64{}
			counted := task
			counted.Run = func(j Job) ([]byte, error) { runs.Add(1); return task.Run(j) }
			for i := n - 1; i >= 0; i-- {
				require.NoError(t, RunShard(t.Context(), dir, counted, Shard{i, n}, Options{}))
			}
			got, err := Merge(dir, task)
			require.NoError(t, err)
			require.Equal(t, lines(obvious(task)), lines(got))
			require.EqualValues(t, total(got), runs.Load(), "no run is made twice")

			// A finished shard is left untouched, and no other files appear.
			before := snapshot(t, dir)
			require.Len(t, before, n)
			require.NoError(t, RunShard(t.Context(), dir, counted, Shard{0, n}, Options{}))
			require.EqualValues(t, total(got), runs.Load())
			require.Equal(t, before, snapshot(t, dir))
		}
	})
}

// snapshot returns the files in a directory, by name.
func snapshot(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	list, err := os.ReadDir(dir)
	require.NoError(t, err)
	for _, f := range list {
		data, err := os.ReadFile(filepath.Join(dir, f.Name()))
		require.NoError(t, err)
		files[f.Name()] = string(data)
	}
	return files
}

// A batch that is interrupted every few runs executes each run once, apart from the one run that it repeats at each
// restart.
func TestInterrupted(t *testing.T) {
	eachTask(t, func(t *testing.T, task Task) {
		dir, made, starts := workDir(t), atomic.Int64{}, 0
		counted := task
		counted.Run = func(j Job) ([]byte, error) { made.Add(1); return task.Run(j) }
		for {
			ctx, cancel := context.WithCancel(t.Context())
			last := Progress{}
			got, err := Run(ctx, dir, counted, Options{Workers: 2, Progress: func(p Progress) {
				if last = p; p.Done >= p.Resumed+4 {
					cancel()
				}
			}})
			cancel()
			starts++
			if err == nil {
				require.Equal(t, lines(obvious(task)), lines(got))
				require.Equal(t, Progress{Done: total(got), Known: total(got), Resumed: last.Resumed}, last)
				break
			}
			require.ErrorIs(t, err, context.Canceled)
			require.GreaterOrEqual(t, last.Done, last.Resumed+4)
		}
		require.Greater(t, starts, 3)
		require.EqualValues(t, total(obvious(task))+starts-1, made.Load())
	})
}

// Canceling a batch after its last run still counts as completion.
func TestCancelledAtTheEnd(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	got, err := Run(ctx, workDir(t), fixed(), Options{Progress: func(p Progress) {
		if p.Done == p.Known {
			cancel()
		}
	}})
	require.NoError(t, err)
	require.ErrorIs(t, ctx.Err(), context.Canceled)
	require.Equal(t, lines(obvious(fixed())), lines(got))
}

// Runs in flight when the context is canceled finish and are saved.
func TestCancelKeepsWhatIsInFlight(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	dir, task := workDir(t), fixed()
	flying := make(chan struct{}, 2)
	task.Run = func(j Job) ([]byte, error) {
		flying <- struct{}{}
		<-ctx.Done()
		return []byte(record(j)), nil
	}
	go func() { <-flying; <-flying; cancel() }()
	_, err := Run(ctx, dir, task, Options{Workers: 2})
	require.ErrorIs(t, err, context.Canceled)
	kept, err := readRuns(filepath.Join(dir, journalFile))
	require.NoError(t, err)
	require.Len(t, kept.entries, 2)
}

// The final results are the same wherever the journal is truncated.
func TestTornJournal(t *testing.T) {
	eachTask(t, func(t *testing.T, task Task) {
		task = small(task)
		dir := workDir(t)
		want, err := Run(t.Context(), dir, task, Options{})
		require.NoError(t, err)
		name := filepath.Join(dir, journalFile)
		whole, err := os.ReadFile(name)
		require.NoError(t, err)
		begin := strings.IndexByte(string(whole), '\n') + 1
		for n := range len(whole) {
			require.NoError(t, os.WriteFile(name, whole[:n], 0o644))
			got, err := Run(t.Context(), dir, task, Options{Workers: 1})
			if n > 0 && n < begin {
				require.ErrorIs(t, err, errNoHeader)
				require.ErrorContains(t, err, "remove "+dir+" to begin anew")
				continue
			}
			require.NoError(t, err, n)
			require.Equal(t, lines(want), lines(got), n)
			again, err := readRuns(name)
			require.NoError(t, err)
			require.False(t, again.torn, "what was torn is gone")
			require.Zero(t, again.unreadable)
		}
	})
}

// A corrupt byte in the journal loses at most the runs on the affected lines, and no corrupt record is accepted.
func TestDamagedJournal(t *testing.T) {
	task, dir := small(fixed()), workDir(t)
	want, err := Run(t.Context(), dir, task, Options{})
	require.NoError(t, err)
	name := filepath.Join(dir, journalFile)
	whole, err := os.ReadFile(name)
	require.NoError(t, err)
	begin := strings.IndexByte(string(whole), '\n') + 1
	for i := range whole {
		damaged := append([]byte{}, whole...)
		damaged[i] ^= 1 << (i % 8)
		require.NoError(t, os.WriteFile(name, damaged, 0o644))
		var first Progress
		got, err := Run(t.Context(), dir, task, Options{Progress: func(p Progress) {
			if first.Known == 0 {
				first = p
			}
		}})
		if i < begin {
			require.ErrorIs(t, err, errNoHeader)
			continue
		}
		require.NoError(t, err, i)
		require.Equal(t, lines(want), lines(got), i)
		require.GreaterOrEqual(t, first.Done, total(want)-2, i)
		again, err := readRuns(name)
		require.NoError(t, err)
		require.Zero(t, again.unreadable, "what could not be read is gone")
		require.Len(t, again.entries, total(want))
	}
}

func TestDamageInTheMiddleIsCounted(t *testing.T) {
	task, dir := fixed(), workDir(t)
	_, err := Run(t.Context(), dir, task, Options{Workers: 1})
	require.NoError(t, err)
	name := filepath.Join(dir, journalFile)
	whole, err := os.ReadFile(name)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(name, []byte(strings.Replace(string(whole), "run 2 4 ", "run 2 5 ", 1)), 0o644))
	var first *Progress
	_, err = Run(t.Context(), dir, task, Options{Progress: func(p Progress) {
		if first == nil {
			first = &p
		}
	}})
	require.NoError(t, err)
	require.Equal(t, &Progress{Done: 35, Known: 36, Resumed: 35, Unreadable: 1}, first)
}

// A directory with a different key is left untouched, and the error lists the lines that differ.
func TestOtherKey(t *testing.T) {
	dir, task := workDir(t), fixed()
	_, err := Run(t.Context(), dir, task, Options{})
	require.NoError(t, err)
	before := snapshot(t, dir)
	other := fixed()
	other.Key, other.About = "other", []string{"scenario: toy", "seeds: 1..10"}
	_, err = Run(t.Context(), dir, other, Options{})
	var mismatch *MismatchError
	require.ErrorAs(t, err, &mismatch)
	require.Equal(t, []Difference{{"seeds: 1..9", "seeds: 1..10"}}, mismatch.Differences)
	require.EqualError(t, err, filepath.Join(dir, "journal")+" holds the runs of a different sweep and was left unchanged; what differs:\n"+
		"  there:  seeds: 1..9\n  wanted: seeds: 1..10")
	require.Equal(t, before, snapshot(t, dir))
}

func TestMismatchAnnouncesNoEmptyList(t *testing.T) {
	require.EqualError(t, &MismatchError{Name: "out"}, "out holds the runs of a different sweep and was left unchanged")
}

func TestDifferences(t *testing.T) {
	long := strings.Repeat("x", 500)
	for _, c := range []struct {
		name          string
		there, wanted []string
		want          []Difference
		text          [2]string // how the first difference is printed
	}{
		{"none", []string{"a"}, []string{"a"}, nil, [2]string{}},
		{"a line", []string{"a", "b", "c"}, []string{"a", "B", "c"}, []Difference{{"b", "B"}}, [2]string{"b", "B"}},
		{"a line more", []string{"a", "c"}, []string{"a", "b", "c"}, []Difference{{"", "b"}}, [2]string{"(nothing)", "b"}},
		{"a line less", []string{"a", "b", "c"}, []string{"a", "c"}, []Difference{{"b", ""}}, [2]string{"b", "(nothing)"}},
		{"long lines", []string{long + "1" + long}, []string{long + "2"}, []Difference{{long + "1" + long, long + "2"}},
			[2]string{"..." + long[:40] + "1" + long[:76] + "...", "..." + long[:40] + "2"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := Differences(c.there, c.wanted)
			require.Equal(t, c.want, got)
			if len(got) > 0 {
				there, wanted := got[0].short()
				require.Equal(t, c.text, [2]string{there, wanted})
			}
		})
	}
}

// If the program gives different results under the same key, one repeated run detects it before anything is appended.
func TestOtherProgram(t *testing.T) {
	dir, task := workDir(t), fixed()
	ctx, cancel := context.WithCancel(t.Context())
	_, err := Run(ctx, dir, task, Options{Workers: 1, Progress: func(p Progress) {
		if p.Done == 5 {
			cancel()
		}
	}})
	require.ErrorIs(t, err, context.Canceled)
	before := snapshot(t, dir)
	changed := fixed()
	changed.Run = func(j Job) ([]byte, error) { return []byte(record(j) + "!"), nil }
	_, err = Run(t.Context(), dir, changed, Options{})
	var e *ChangedError
	require.ErrorAs(t, err, &e)
	require.Equal(t, Job{0, 0}, e.Job)
	require.ErrorContains(t, err, "replication 0 of point 0 came out differently than in "+filepath.Join(dir, "journal"))
	require.Equal(t, before, snapshot(t, dir))
}

// Two different records for one run in the journal must come from two different programs.
func TestRunTwiceInTheJournal(t *testing.T) {
	dir, task := workDir(t), fixed()
	_, err := Run(t.Context(), dir, task, Options{})
	require.NoError(t, err)
	name := filepath.Join(dir, journalFile)
	whole, err := os.ReadFile(name)
	require.NoError(t, err)
	same := appendRun(whole, entry{Job{1, 2}, []byte(record(Job{1, 2}))})
	require.NoError(t, os.WriteFile(name, same, 0o644))
	got, err := Run(t.Context(), dir, task, Options{})
	require.NoError(t, err)
	require.Equal(t, lines(obvious(task)), lines(got))
	require.NoError(t, os.WriteFile(name, appendRun(same, entry{Job{1, 2}, []byte("else")}), 0o644))
	_, err = Run(t.Context(), dir, task, Options{})
	require.ErrorContains(t, err, "replication 2 of point 1 came out differently than in "+name)
}

// Requesting fewer runs under the same key also means that the program has changed.
func TestFewerRunsWanted(t *testing.T) {
	dir, task := workDir(t), fixed()
	_, err := Run(t.Context(), dir, task, Options{})
	require.NoError(t, err)
	fewer := fixed()
	fewer.Need = func(int, [][]byte) int { return 3 }
	_, err = Run(t.Context(), dir, fewer, Options{})
	require.ErrorContains(t, err, "found replication 3 of point 0, but that point needs only 3 replications")
}

// A run that returns an error ends the batch. If several do, the one that began first is reported. Finished runs are kept.
func TestRunThatCannotBeMade(t *testing.T) {
	dir, task := workDir(t), fixed()
	task.Run = func(j Job) ([]byte, error) {
		switch j.Replication {
		case 2:
			return nil, errors.New("no such node")
		case 1:
			if j.Point == 4 {
				return []byte("two\nlines"), nil
			}
		}
		return []byte(record(j)), nil
	}
	_, err := Run(t.Context(), dir, task, Options{Workers: 1})
	require.EqualError(t, err, `replication 1 of point 4: record is "two\nlines", want one line without its end`)
	task.Run = func(j Job) ([]byte, error) {
		if j.Replication == 2 {
			return nil, errors.New("no such node")
		}
		return []byte(record(j)), nil
	}
	_, err = Run(t.Context(), dir, task, Options{Workers: 1})
	require.EqualError(t, err, "replication 2 of point 0: no such node")
	got, err := Run(t.Context(), dir, fixed(), Options{})
	require.NoError(t, err)
	require.Equal(t, lines(obvious(fixed())), lines(got))
}

func TestTaskThatIsNone(t *testing.T) {
	_, err := Run(t.Context(), workDir(t), Task{About: []string{"a\nb"}}, Options{})
	require.EqualError(t, err, `batch: Task.Key is "", want one line of text
batch: Task.About[0] is "a\nb", want one line of text
batch: Task.Points is 0, want at least 1
batch: Task.Need or Task.Run is nil, want both`)
	for _, s := range []Shard{{0, 0}, {0, MaxShards + 1}, {-1, 2}, {2, 2}} {
		require.ErrorContains(t, RunShard(t.Context(), workDir(t), fixed(), s, Options{}), "batch: Shard.")
	}
}

// Only one process can hold a directory. The second gets an error that names the first.
func TestLock(t *testing.T) {
	dir, task := workDir(t), fixed()
	inside := make(chan struct{})
	release := make(chan struct{})
	task.Run = func(j Job) ([]byte, error) {
		if j == (Job{}) {
			close(inside)
			<-release
		}
		return []byte(record(j)), nil
	}
	ended := make(chan error)
	go func() {
		_, err := Run(t.Context(), dir, task, Options{})
		ended <- err
	}()
	<-inside
	_, err := Run(t.Context(), dir, fixed(), Options{})
	require.ErrorContains(t, err, fmt.Sprintf("%s is being worked on by another process (process %d on ", dir, os.Getpid()))
	require.ErrorContains(t, Remove(dir), "another process")
	close(release)
	require.NoError(t, <-ended)
	_, err = Run(t.Context(), dir, fixed(), Options{})
	require.NoError(t, err)
	require.NoError(t, Remove(dir))
	require.NoDirExists(t, dir)
	require.NoError(t, Remove(dir))
}

// While processes lock and remove a directory concurrently, no two hold it at once.
func TestLockAndRemove(t *testing.T) {
	dir := filepath.Join(workDir(t), "work")
	var holders, taken atomic.Int64
	var busy sync.WaitGroup
	for range 8 {
		busy.Go(func() {
			for range 2000 {
				h, err := hold(dir)
				if err != nil {
					continue // another process holds it, or has just removed it
				}
				taken.Add(1)
				if n := holders.Add(1); n != 1 {
					t.Errorf("%d have the directory, want 1", n)
				}
				runtime.Gosched()
				holders.Add(-1)
				h.release()
				_ = Remove(dir)
			}
		})
	}
	busy.Wait()
	require.Greater(t, taken.Load(), int64(8))
}

// A failed sync is reported at the end, even if later syncs succeed.
func TestNotBroughtToTheDisk(t *testing.T) {
	j, _, err := openJournal(t.TempDir(), fixed(), Shard{0, 1})
	require.NoError(t, err)
	require.NoError(t, j.append([]entry{{Job{}, []byte(record(Job{}))}}))
	j.lost <- syscall.EIO
	require.ErrorContains(t, j.close(), "journal cannot be brought to the disk: "+syscall.EIO.Error())
}

// A directory that contains other files is neither written to nor removed.
func TestSomebodyElsesDirectory(t *testing.T) {
	dir := workDir(t)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "notes.txt"), nil, 0o644))
	_, err := Run(t.Context(), dir, fixed(), Options{})
	require.ErrorContains(t, err, dir+" holds something else (notes.txt)")
	require.ErrorContains(t, Remove(dir), "holds something else (notes.txt)")
	require.Equal(t, map[string]string{"notes.txt": ""}, snapshot(t, dir))
	_, err = Run(t.Context(), filepath.Join(dir, "notes.txt"), fixed(), Options{})
	require.ErrorContains(t, err, "notes.txt cannot be made")
}

// The count of failed runs includes those from an earlier process.
func TestProgress(t *testing.T) {
	dir, task := workDir(t), fixed()
	failed := func(r []byte) bool { return r[0] == '3' }
	want := 0
	for _, point := range obvious(task) {
		for _, r := range point {
			if failed(r) {
				want++
			}
		}
	}
	require.Positive(t, want)
	var seen []Progress
	_, err := Run(t.Context(), dir, task, Options{Failed: failed, Progress: func(p Progress) { seen = append(seen, p) }})
	require.NoError(t, err)
	require.Len(t, seen, 37)
	require.Equal(t, Progress{Known: 36}, seen[0])
	for i, p := range seen {
		require.Equal(t, i, p.Done)
	}
	require.Equal(t, want, seen[36].Failed)
	seen = nil
	_, err = Run(t.Context(), dir, task, Options{Failed: failed, Progress: func(p Progress) { seen = append(seen, p) }})
	require.NoError(t, err)
	require.Equal(t, []Progress{{Done: 36, Known: 36, Resumed: 36, Failed: want}}, seen)
}

// The first replication of every point runs first, so an invalid point is detected immediately.
func TestOrderOfRuns(t *testing.T) {
	var order []Job
	task := fixed()
	task.Run = func(j Job) ([]byte, error) { order = append(order, j); return []byte(record(j)), nil }
	_, err := Run(t.Context(), workDir(t), task, Options{Workers: 1})
	require.NoError(t, err)
	require.Equal(t, []Job{{0, 0}, {1, 0}, {2, 0}, {4, 0}, {0, 1}}, order[:5])
}
