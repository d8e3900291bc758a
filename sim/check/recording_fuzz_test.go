package check_test

import (
	"bytes"
	"io"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/mutants"
	"lightcone/sim/check"
)

// A reader's total allocation is limited to an amount per input byte plus a fixed overhead.
const (
	memoryPerByte = 400
	memoryAtLeast = 1 << 20
)

// readWithin reads a recording and requires that memory use stays within the limit for its size.
func readWithin(t *testing.T, text string) (*check.Recording, error) {
	t.Helper()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	r, err := check.ReadRecording(strings.NewReader(text))
	runtime.ReadMemStats(&after)
	require.LessOrEqual(t, after.TotalAlloc-before.TotalAlloc, uint64(memoryAtLeast+memoryPerByte*len(text)), "%d bytes: %.60q", len(text), text)
	return r, err
}

// fuzzRecording checks that any input is either rejected, or read and checked, without a panic or a hang.
func fuzzRecording(f *testing.F, seeds ...string) {
	for _, text := range seeds {
		mutants.Add(f, text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		r, err := readWithin(t, text)
		if err != nil {
			require.Nil(t, r)
			return
		}
		for _, m := range append(check.Models(), check.Model{}) {
			_, _ = r.Judge(check.Question{Model: m.Name, Options: check.Options{Budget: 1000}})
		}
	})
}

// written returns a sample history in the given writer's format.
func written(f *testing.F, write func(io.Writer, check.History) error) string {
	var b bytes.Buffer
	require.NoError(f, write(&b, anything(1, true)))
	return b.String()
}

func FuzzRecordingJSONL(f *testing.F) { fuzzRecording(f, written(f, check.WriteJSONL)) }

func FuzzRecordingEDN(f *testing.F) {
	fuzzRecording(f, written(f, check.WriteEDN), stale["edn"], "[{:process 0 :type :invoke :f :acquire} #_{} #a {:process 0 :type :info :f :acquire}]",
		"{:process 0 :type :invoke :f :append :value [5 1]} {:process 0 :type :ok :f :append :value [5 1]} {:process 0 :type :invoke :f :read :value [5 nil]} {:process 0 :type :ok :f :read :value [5 [1]]}")
}

func FuzzRecordingJSON(f *testing.F) {
	fuzzRecording(f, stale["json lines"], stale["json with colons"], stale["json document"],
		`[{"ClientId":0,"Input":{"Op":"put","Key":"x","Value":"1"},"Call":10,"Output":{"Value":""},"Return":20}]`)
}

func FuzzRecordingCSV(f *testing.F) {
	fuzzRecording(f, written(f, check.WriteCSV), stale["table of others"], stale["table by tabs"], stale["table with dates"],
		"client,op,value,result,start,end\n1,enqueue,a,,1,2\n2,dequeue,,a,1s,2.5\n3,drain,,[],2026-01-05 10:00:00,\n",
		"client,op,value,start_s,latency_ms,status\n1,add,5.0,1,2.5,ok\n2,add,'a',2,3,503\n2,read,\"['5', 'a']\",3,4,\n")
}

func FuzzRecordingLog(f *testing.F) {
	fuzzRecording(f, stale["log"], "3   :invoke :read   nil\n3   :ok     :read   38\n")
}

// Pathological files are read or rejected quickly, and deeply nested ones are rejected.
func TestHardRecordings(t *testing.T) {
	n := long.Size(20_000, 200_000)
	maps := "{:process 0 :type :invoke :f :write :value "
	for name, c := range map[string]struct{ text, want string }{
		"vectors":         {strings.Repeat("[", n), "nested deeper than 64"},
		"lists and sets":  {maps + strings.Repeat("(#{", n), "nested deeper than 64"},
		"maps":            {strings.Repeat("{:a ", n), "nested deeper than 64"},
		"discards":        {strings.Repeat("#_", n), "nested deeper than 64"},
		"tags":            {maps + strings.Repeat("#a ", n), "nested deeper than 64"},
		"notes":           {maps + strings.Repeat("^a ", n), "nested deeper than 64"},
		"arrays":          {`{"process":0,"type":"invoke","f":"write","value":` + strings.Repeat("[", 5000) + strings.Repeat("]", 5000) + "}", "nested deeper than 64"},
		"objects":         {strings.Repeat(`{"a":`, 5000) + "1" + strings.Repeat("}", 5000), "nested deeper than 64"},
		"arrays unclosed": {strings.Repeat("[", n) + `{"a":1`, ""},
		"headings":        {strings.Repeat("time ", n) + ",op\n1,read\n", ""},
		"quotes":          {"client,op\n" + strings.Repeat(`"`, n), ""},
		"colons":          {"0 :invoke :read nil\n" + strings.Repeat(":", n) + strings.Repeat(" :", n), ""},
		"empty maps":      {strings.Repeat("{}", n), ""},
		"lines":           {"op,value\n" + strings.Repeat("\n", n), ""},
		"semicolons":      {strings.Repeat(";", n), ""},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := readWithin(t, c.text)
			if c.want != "" {
				require.ErrorContains(t, err, c.want)
			}
		})
	}
}
