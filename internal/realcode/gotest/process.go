package gotest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"lightcone/internal/host/guest"
	"lightcone/internal/host/launch"
	"lightcone/internal/host/schedule"
	"lightcone/sim"
)

// execution is one finished process.
type execution struct {
	guest.Result
	job  guest.Job
	log  *log
	died bool // the process ended without a result
	cpu  time.Duration

	sources *sources // may be nil

	leftOut []string // the subtests that the job skips because they cannot be simulated
	canPass []string // failed tests that pass with another seed; see tryOtherSeeds
}

// The purposes of a seed's random streams.
const (
	forSpeed   = 0x7370 + iota // how fast its machine is
	forStretch                 // how much longer the delays of a repro are
	forCalendar
	forOrder // of the tests
)

// wakeTimes lists the times that it may take to wake a goroutine. They are those of a machine that is busy, or runs the
// race detector.
var wakeTimes = []time.Duration{2 * time.Microsecond, 4 * time.Microsecond, 8 * time.Microsecond}

// job returns the job that runs some tests with a seed.
func (s *session) job(p *pkg, seed uint64, tests []string) guest.Job {
	speed := sim.NewRand(seed, sim.ForStudy, forSpeed)
	j := guest.Job{
		Seed:     seed,
		Strategy: schedule.ForTest(seed, schedule.Kind(s.Scheduler)),
		WakeTime: wakeTimes[speed.IntN(len(wakeTimes))],
		BusyTime: paces[0].busyTime,
		Calendar: calendarOf(seed),
		Only:     tests,
		Timeout:  cmp.Or(s.Timeout, 24*time.Hour),
		Leaks:    s.Leaks,
		Dir:      p.dir,
		Module:   p.module,
		Shared:   p.shared,
	}
	if s.Timeout > 0 {
		j.MostCPU = max(s.Timeout, time.Minute)
	}
	return j
}

// flagsOf returns the arguments of a simulated test binary.
func (s *session) flagsOf(job guest.Job) []string {
	timeout := s.Timeout
	if job.Ordered { // the job limits each test, and the flag would limit their sum
		timeout = 0
	}
	return append([]string{"-test.v=test2json"}, s.testFlags(s.Run, timeout)...)
}

// testFlags returns the arguments of a test binary, with a pattern for -run. They do not depend on -v, which must not change a run.
func (s *session) testFlags(run string, timeout time.Duration) []string {
	flags := []string{"-test.paniconexit0", "-test.timeout=" + timeout.String()}
	if run != "" {
		flags = append(flags, "-test.run="+run)
	}
	if s.Skip != "" {
		flags = append(flags, "-test.skip="+s.Skip)
	}
	if s.Short {
		flags = append(flags, "-test.short")
	}
	if s.Parallel > 0 {
		flags = append(flags, fmt.Sprint("-test.parallel=", s.Parallel))
	}
	return append(flags, s.Args...)
}

// execute runs a job with a package's binary. After an error, the result has only the CPU time.
func (s *session) execute(ctx context.Context, p *pkg, job guest.Job) (*execution, error) {
	e, err := s.executeBinary(ctx, p.binary, job)
	if err == nil && e.Collector != "" {
		err = s.tryOtherSeeds(ctx, p, e)
	}
	return e, err
}

func (s *session) executeBinary(ctx context.Context, binary string, job guest.Job) (*execution, error) {
	e := &execution{job: job, sources: s.sources}
	input, err := json.Marshal(job)
	if err != nil {
		return e, err
	}
	command := launch.Command{Argv: launch.Argv(binary, s.flagsOf(job)...), Dir: job.Dir}
	command.Env = append(os.Environ(),
		"PWD="+job.Dir,
		guest.JobVariable+"=-",
		"PATH="+filepath.Join(s.tools.Root, "bin")+":"+os.Getenv("PATH"), // as under go test
	)
	exit, err := launch.Run(ctx, command, input, func(results io.Reader) bool {
		e.died = json.NewDecoder(results).Decode(&e.Result) != nil
		return !e.died
	})
	e.cpu = exit.CPU()
	s.cpuTime.Add(int64(e.cpu))
	if err != nil {
		return e, err
	}
	if e.died {
		e.Ending = *exit.Failure()
	}
	e.log = parseLog(exit.Output)
	return e, nil
}
