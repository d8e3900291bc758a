//go:build linux

package clustertest_test

import (
	"fmt"
	"hash/crc32"
	"net"
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

// faultCases has a case for every kind of fault, as lines of a plan: the fault, and the others that it needs in order to
// show.
var faultCases = map[string]struct {
	line, with string
	refused    bool
}{
	"crash":        {line: "crash n0"},
	"recover":      {line: "recover n0", with: "300ms crash n0"},
	"stop":         {line: "crash n0"},
	"pause":        {line: "pause n0"},
	"resume":       {line: "resume n0", with: "300ms pause n0"},
	"isolate":      {line: "cut c {n0} | {n1}"},
	"mute":         {line: "cut c {n0} -/> {n1}"},
	"deafen":       {line: "cut c {n1} -/> {n0}"},
	"partition":    {line: "cut c {n0} | {n1}"},
	"heal":         {line: "heal c", with: "300ms cut c {n0} | {n1}"},
	"omit-send":    {line: "omit sends of n0 with 0.5"},
	"omit-receive": {line: "omit receives of n0 with 0.5"},
	"slow":         {line: "slow n0 by 10"},
	"drift":        {line: "drift clock of n0 by 10000ppm"},
	"clock-step":   {line: "step clock of n0 by 100ms"},
	"wall-step":    {line: "step wall clock of n0 by 100ms"},
	"disk-slow":    {line: "slow disk of n0 by 10"},
	"disk-full":    {line: "fill disk of n0"},
	"disk-lost":    {line: "crash n0 losing its disk", with: "500ms crash n0\n600ms recover n0"},
	"disk-old":     {line: "crash n0 restoring its backup", with: "500ms crash n0\n600ms recover n0"},
	"backup":       {line: "back up disk of n0", with: "700ms crash n0 restoring its backup\n800ms recover n0"},
	"lose-writes":  {line: "lose writes of n0 with 1", with: "600ms crash n0\n610ms recover n0\n700ms crash n0\n710ms recover n0\n800ms crash n0\n810ms recover n0"},
	"tear-writes":  {line: "tear writes of n0 with 1", refused: true},
	"rot":          {line: "rot n0 undetected", with: "500001us crash n0\n600ms recover n0"},
	"disturb":      {line: "disturb {n0} | all delaying 5ms"},
	"lie":          {line: "lie n0 by silent", refused: true},
	"errors":       {line: "fail requests of n0 with 1", refused: true},
	"ask":          {line: "ask n0 to transfer", refused: true},
	"kill":         {line: "kill n0"},
	"terminate":    {line: "terminate n0 with grace 1s", refused: true}, // the server has no process of its own
	"failpoint":    {line: armedRepeatedly()},
	"upgrade":      {line: "upgrade n0 to v2 with grace 1s", refused: true},
}

// armedRepeatedly arms a node many times, since each time hits with a small probability.
func armedRepeatedly() string {
	plan := "arm n0 with crash failpoints as a500"
	for at := 520; at < 960; at += 20 {
		plan += fmt.Sprintf("\n%dms heal a%d\n%dms arm n0 with crash failpoints as a%[1]d", at, at-20, at+1)
	}
	return plan
}

// probe returns a cluster in which a server tells a client all that it can observe: its clocks and its file. The run
// always fails, with a hash of what the client saw.
func probe(plan string) func(*cluster) {
	return func(c *cluster) {
		c.Faults = []sim.Fault{must(fault.ParsePlan(plan)).Schedule()}
		c.Node("server", func() error {
			conn := must(net.ListenPacket("udp", ":9"))
			file := must(os.OpenFile("log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644))
			must(os.Open(".")).Sync()
			for start := time.Now(); ; {
				_, from, _ := conn.ReadFrom(make([]byte, 1))
				_, err := file.WriteString("x")
				file.Sync()
				conn.WriteTo(fmt.Append(nil, time.Now().UnixNano(), time.Since(start), err, must(os.ReadFile("log"))), from)
			}
		})
		c.Client("client", does(func() {
			conn, seen := must(net.Dial("udp", "server:9")), crc32.NewIEEE()
			for buffer := make([]byte, 4096); clustertest.Now() < sim.Time(time.Second); time.Sleep(20 * time.Millisecond) {
				conn.Write([]byte{0})
				conn.SetReadDeadline(time.Now().Add(50 * time.Millisecond))
				n, _ := conn.Read(buffer)
				fmt.Fprintln(seen, clustertest.Now(), buffer[:n])
			}
			clustertest.Fail(fmt.Sprint("saw ", seen.Sum32()), "")
		}))
	}
}

func TestEveryFaultHasAnEffectOrIsRefused(t *testing.T) { inBothPlaces(t, testEffectsOfFaults) }

func testEffectsOfFaults(t *testing.T, place placer) {
	seen := regexp.MustCompile(`saw \d+`)
	for _, form := range fault.Forms() {
		t.Run(form.Name, func(t *testing.T) {
			c, known := faultCases[form.Name]
			require.True(t, known, "add the new kind to faultCases")
			plan := fault.Merge(must(fault.ParsePlan("500ms "+c.line)), must(fault.ParsePlan(c.with)))
			r := record(t, 1, place(probe(plan.String())))
			with := r.errors
			if c.refused {
				require.Contains(t, with, "is not supported")
				return
			}
			clustertest.RunN(r, 1, place(probe(c.with)))
			without := r.errors[len(with):]
			require.Regexp(t, seen, with)
			require.Regexp(t, seen, without)
			require.NotEqual(t, seen.FindString(without), seen.FindString(with))
		})
	}
}

func TestAnUnsupportedFaultOnARoleIsRefused(t *testing.T) {
	inBothPlaces(t, testUnsupportedFaultOnARole)
}

func testUnsupportedFaultOnARole(t *testing.T, place placer) {
	fails(t, 1, place(func(c *cluster) {
		c.Faults = schedule(at(0, fault.ByRole{Text: "fail requests of leader with 1"}))
		c.Node("a", does(func() { clustertest.SetRole("leader", "") }))
	}), "is not supported")
}

func TestChaosWorksOnOneServer(t *testing.T) { inBothPlaces(t, testChaosOnOneServer) }

func testChaosOnOneServer(t *testing.T, place placer) {
	passes(t, 5, place(func(c *cluster) {
		reportRestart := sometimesReported(c, "restarted")
		c.Node("a", does(func() {
			if hasRestarted() {
				reportRestart()
			}
		}))
		c.Faults = []sim.Fault{fault.Chaos(time.Second, c.Servers())}
	}))
}
