package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// outcome is the result of watching a hunt.
type outcome struct {
	cpu     time.Duration // up to the find, or else the limit
	seed    uint64
	failure string // the first with the symptom; "" if there was none
	others  int    // the failures before it
}

func (o outcome) found() bool { return o.failure != "" }

// failedSeed matches the line that a hunt prints for each failure.
var failedSeed = regexp.MustCompile(`^\S+: seed (\d+) failed: (.*)`)

// watch runs a hunt until it prints a failure with the symptom, or has used some CPU time.
func watch(cmd *exec.Cmd, symptom *regexp.Regexp, limit time.Duration) (o outcome, err error) {
	output, err := cmd.StdoutPipe()
	if err != nil {
		return o, err
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		return o, err
	}
	lines := make(chan string)
	go func() {
		defer close(lines)
		for s := bufio.NewScanner(output); s.Scan(); {
			lines <- s.Text()
		}
	}()
	defer func() {
		cmd.Process.Kill() // its workers die with it
		for range lines {
		}
		cmd.Wait()
	}()

	var unexpected []string
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for !o.found() && o.cpu < limit {
		select {
		case <-tick.C:
		case line, open := <-lines:
			m := failedSeed.FindStringSubmatch(line)
			switch {
			case !open:
				return o, fmt.Errorf("the hunt ended by itself:\n%s", strings.Join(unexpected, "\n"))
			case m == nil:
				unexpected = append(unexpected, line)
			case symptom.MatchString(m[2]):
				o.seed, _ = strconv.ParseUint(m[1], 10, 64) // the pattern allows only digits
				o.failure = m[2]
			default:
				o.others++
				if *verboseFlag {
					log.Printf("%.300s", line)
				}
			}
		}
		if o.cpu, err = cpuTime(cmd.Process.Pid); err != nil {
			return o, err
		}
	}
	return o, nil
}

// cpuTime returns the user and system time of a process, and of the children that it has waited for. See proc_pid_stat(5).
func cpuTime(pid int) (time.Duration, error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, err
	}
	const tick = 10 * time.Millisecond
	const stateField, firstTimeField = 3, 14
	afterName := string(stat[strings.LastIndex(string(stat), ")")+1:]) // the name may have spaces
	var sum time.Duration
	for _, field := range strings.Fields(afterName)[firstTimeField-stateField:][:4] {
		ticks, err := strconv.Atoi(field)
		if err != nil {
			return 0, err
		}
		sum += time.Duration(ticks) * tick
	}
	return max(sum, tick), nil
}
