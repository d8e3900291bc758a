package summarytime

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
)

// BenchmarkSummary reports the CPU time from the start of each hunt to its summary, and the part of that after the first failing
// run. A hunt that ends without a failure reports the time of its search instead. With -v, the benchmark logs what each hunt has
// printed.
func BenchmarkSummary(b *testing.B) {
	for _, h := range hunts() {
		b.Run(h.name, func(b *testing.B) {
			var total, afterFailure time.Duration
			var last timing
			for b.Loop() {
				last = timeHunt(b, h)
				total += last.end
				afterFailure += last.end - last.failure
			}
			b.ReportMetric(0, "ns/op") // wall time depends on the number of cores
			if !last.hasFailed {
				b.ReportMetric(total.Seconds()/float64(b.N), "cpu-s/not-found")
				return
			}
			b.ReportMetric(total.Seconds()/float64(b.N), "cpu-s/summary")
			b.ReportMetric(afterFailure.Seconds()/float64(b.N), "cpu-s/after-failure")
		})
	}
}

// timing has the CPU time that a hunt has used up to two lines of its output.
type timing struct {
	hasFailed bool
	failure   time.Duration // the announcement of the first failing run
	end       time.Duration // the first line of the summary or, if no run has failed, the last line
}

var (
	announcement = regexp.MustCompile(`: seed \d+ failed: `)
	// A summary is complete by the time that its heading is printed. That of a storm of messages starts with "undecided".
	heading = regexp.MustCompile(`(^ *|[:,] )seed \d+( \(.*\))?:|undecided: seed \d+ `)
)

func timeHunt(b *testing.B, h hunt) (t timing) {
	child, output := start(b, h)
	var printed strings.Builder
	hasSummary := false
	for {
		line, err := output.ReadString('\n')
		printed.WriteString(line)
		if err != nil {
			break
		}
		if hasSummary {
			continue
		}
		t.end = cpuTime(b, child.Process)
		switch {
		case !t.hasFailed && announcement.MatchString(line):
			t.hasFailed = true
			t.failure = t.end
		case t.hasFailed && heading.MatchString(line):
			hasSummary = true
			require.NoError(b, child.Process.Kill()) // it would go on to measure the rate of the failure
		}
	}
	_ = child.Wait() // the exit code is checked below

	if testing.Verbose() {
		b.Log(printed.String())
	}
	if t.hasFailed {
		require.True(b, hasSummary, "a failure has no summary:\n%s", &printed)
	} else {
		require.Contains(b, []int{0, cli.ExitUndecided}, child.ProcessState.ExitCode(), "%s", &printed)
	}
	return t
}

// start starts the child process of a hunt, and returns both of its output streams as one.
func start(b *testing.B, h hunt) (*exec.Cmd, *bufio.Reader) {
	self, err := os.Executable()
	require.NoError(b, err)
	child := exec.CommandContext(b.Context(), self, "-test.run=^TestChild$", fmt.Sprint("-test.short=", testing.Short()))
	child.Dir = b.TempDir()
	child.Env = append(os.Environ(), huntVariable+"="+h.name, "TMPDIR="+child.Dir)
	output, err := child.StdoutPipe()
	require.NoError(b, err)
	child.Stderr = child.Stdout
	require.NoError(b, child.Start())
	return child, bufio.NewReader(output)
}

// cpuTime returns the CPU time of a child that has not been waited for; see proc_pid_stat(5).
func cpuTime(b *testing.B, p *os.Process) time.Duration {
	const tick = 10 * time.Millisecond
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.Pid))
	require.NoError(b, err)
	afterName := string(stat[strings.LastIndexByte(string(stat), ')')+1:]) // the name may have spaces
	var user, system time.Duration
	_, err = fmt.Sscan(strings.Join(strings.Fields(afterName)[11:], " "), &user, &system)
	require.NoError(b, err)
	return (user + system) * tick
}
