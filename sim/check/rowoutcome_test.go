package check_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim/check"
)

// Many words for outcomes are recognized. After a write with an unknown outcome, a read may return the old or the new
// value. After a successful write it must return the new value, and after a failed write the old one.
func TestWordsForOutcomes(t *testing.T) {
	for said, want := range map[string][2]check.Verdict{
		"ok": {check.Violated, check.Holds}, "200": {check.Violated, check.Holds}, "Committed": {check.Violated, check.Holds},
		"rejected": {check.Holds, check.Violated}, "409": {check.Holds, check.Violated},
		"ABORTED": {check.Holds, check.Holds}, "503": {check.Holds, check.Holds}, "no reply": {check.Holds, check.Holds},
	} {
		for i, read := range []string{"5", "7"} {
			_, j := checkText(t, "client,op,value,start,end,status\n1,write,5,1,2,ok\n1,write,7,3,4,"+said+"\n2,read,"+read+",5,6,ok\n", check.Question{})
			require.Equal(t, want[i], j.Reports[0].Verdict, "%s, then %s is read: %v", said, read, j.Reports[0])
		}
	}
	for _, said := range []string{"maybe", "302", "1"} {
		_, err := check.ReadRecording(strings.NewReader("client,op,value,start,end,status\n1,write,5,1,2," + said + "\n"))
		require.ErrorContains(t, err, fmt.Sprintf("line 2: the outcome is %q, want ok, failed or unknown", said))
	}
}

// A write that reports an error, or success as false, may or may not have taken effect.
func TestErrorsWithoutOutcomes(t *testing.T) {
	for _, text := range []string{
		"client,op,value,error\n1,write,5,\n1,write,7,#connection refused\n1,read,5,None\n",
		"client,op,value,start,end,Success\n1,write,5,1,2,True\n1,write,7,3,4,#False\n1,read,5,5,6,True\n",
		"client,op,value,start,end,ok\n1,write,5,1,2,1\n1,write,7,3,4,#0\n1,read,5,5,6,1\n",
		`{"client":1,"op":"write","value":5,"success":1} {"client":1,"op":"write","value":7,"success":#0} {"client":1,"op":"read","value":5,"success":1}`,
		`{"client":1,"op":"write","value":5,"err":null} {"client":1,"op":"write","value":7,"err":"#timeout"} {"client":1,"op":"read","value":5,"err":""}`,
	} {
		for _, read := range []string{"read,5", "read,7"} {
			_, j := checkText(t, strings.NewReplacer("#", "", "read,5", read).Replace(text), check.Question{})
			require.Equal(t, check.Holds, j.Reports[0].Verdict, text)
		}
		_, j := checkText(t, strings.NewReplacer("#connection refused", "", "#False", "True", "#0", "1", "#timeout", "").Replace(text), check.Question{})
		require.Equal(t, check.Violated, j.Reports[0].Verdict, text)
	}
}

// An operation may give its duration instead of its return time. The read misses a write that had already returned,
// which is a violation unless the write takes 1.5 s longer.
func TestHowLongOperationsTook(t *testing.T) {
	for _, text := range []string{
		"client,op,value,start (s),latency (ms)\n1,write,5,1,2\n1,write,6,2,#\n2,read,5,3,1\n",
		"client;op;value;start_ms;Duration_s\n1;write;5;1000;0,002\n1;write;6;2000;#e-3\n2;read;5;3000;0,001\n",
		"client,op,value,start,elapsed\n1,write,5,2026-01-05 10:00:01,2ms\n1,write,6,2026-01-05 10:00:02,# ms\n2,read,5,2026-01-05 10:00:03,1ms\n",
		"client,op,value,start,latency_ms\n1,write,5,1767607200.5,2\n1,write,6,1767607202,#\n2,read,5,1767607203,1\n",
		`{"client":1,"op":"write","value":5,"start_ms":1000,"latency_us":9} {"client":1,"op":"write","value":6,"start_ms":2000,"latency_us":#000}` +
			` {"client":2,"op":"read","value":5,"start_ms":3000,"latency_us":9}`,
	} {
		_, j := checkText(t, strings.ReplaceAll(text, "#", "2"), check.Question{})
		require.Equal(t, check.Violated, j.Reports[0].Verdict, text)
		_, j = checkText(t, strings.ReplaceAll(text, "#", "1502"), check.Question{})
		require.Equal(t, check.Holds, j.Reports[0].Verdict, text)
	}
	for text, want := range map[string]string{
		"client,op,value,start (s),latency\n1,write,5,1,2\n": `line 2: it took "2", a number without a unit`,
		"client,op,value,start,latency_ms\n1,write,5,1,2\n":  `line 2: it took "2" from "1" on, a number without a unit`,
		"client,op,value,start_s,latency_s\n1,write,5,1,x\n": `line 2: it took "x", want a duration`,
	} {
		_, err := check.ReadRecording(strings.NewReader(text))
		require.ErrorContains(t, err, want, text)
	}
	r, j := checkText(t, "client,op,value,start_s,latency_s\n1,write,5,1,1\n1,write,6,3,\n2,read,5,9,1\n", check.Question{})
	require.Equal(t, check.Holds, j.Reports[0].Verdict, "nobody knows how the write of 6 ended")
	require.Equal(t, 2, r.Answered)
}

// A unit in the name of one time column also applies to the other.
func TestOneUnitForBothTimes(t *testing.T) {
	for _, names := range []string{"start (ms),end", "start,end_ms", "start_ms,end_ms"} {
		r, _ := checkText(t, "client,op,value,"+names+"\n1,write,5,1.5,2.5\n", check.Question{})
		h, err := r.History()
		require.NoError(t, err)
		require.Equal(t, ms, h[0].Return-h[0].Invoke, names)
	}
}

// Times may have exponents, unless a spreadsheet has rounded away some of their digits.
func TestExponentsInTimes(t *testing.T) {
	r, _ := checkText(t, "client,op,value,start_s,end_s\n1,write,5,1.5E+00,1.25E+01\n", check.Question{})
	h, err := r.History()
	require.NoError(t, err)
	require.Equal(t, 11000*ms, h[0].Return-h[0].Invoke)
	_, err = check.ReadRecording(strings.NewReader("client,op,value,start,end\n1,write,5,1.76761E+12,1.76761E+12\n"))
	require.ErrorContains(t, err, "a spreadsheet has rounded")
}

// If each operation has only one timestamp, one client's operations are sequential and different clients' operations
// are concurrent.
func TestOneTimeForEachOperation(t *testing.T) {
	r, j := checkText(t, "time,client,op,value\n1,a,write,5\n2,a,write,6\n3,b,read,6\n4,b,read,5\n", check.Question{})
	require.Equal(t, check.Violated, j.Reports[0].Verdict)
	require.True(t, r.Endless)
	r, j = checkText(t, "time,client,op,value\n1,a,write,5\n2,a,write,6\n3,b,read,5\n4,b,read,6\n", check.Question{})
	require.Equal(t, check.Undecided, j.Reports[0].Verdict, "a may or may not have waited for long")
	require.True(t, r.Endless)
	r, j = checkText(t, "time,client,op,value\n1,a,write,5\n2,b,read,5\n3,a,write,6\n4,b,read,6\n", check.Question{})
	require.Equal(t, check.Holds, j.Reports[0].Verdict, "whenever they returned")
	require.True(t, r.Endless)
	r, _ = checkText(t, "time,client,op,value,end\n1,a,write,5,2\n", check.Question{})
	require.False(t, r.Endless)
}

// Trailing decimal zeros do not change a number, even if pandas has converted one column of a table to floats. Strings
// are compared exactly.
func TestWholeNumbersWithAPoint(t *testing.T) {
	for text, want := range map[string]check.Verdict{
		"client,op,value,result\n1,write,5,\n2,read,,5.0\n":                                                              check.Holds,
		"client,op,value,result\n1,write,5,\n2,read,,6.0\n":                                                              check.Violated,
		"client,op,value,result\n1,write,5.0,\n1,write,5.1,\n2,read,,5\n":                                                check.Violated,
		"client,op,value,result\n1,increment,5.0,\n2,read,,5.0\n":                                                        check.Holds,
		`{"client":1,"op":"write","value":5.0} {"client":1,"op":"read","value":5}`:                                       check.Violated,
		`{"client":1,"op":"write","value":"5.0"} {"client":1,"op":"read","value":"5"}`:                                   check.Violated,
		`{:process 1 :type :ok :f :write :value 1.50M :start 1 :end 2} {:process 1 :f :read :value 1.5 :start 3 :end 4}`: check.Violated,
	} {
		_, j := checkText(t, text, check.Question{})
		require.Equal(t, want, j.Reports[0].Verdict, "%s: %v", text, j.Reports[0])
	}
}

// A start time takes precedence over a logging timestamp, whatever the order of the columns.
func TestBeginningsBesideTimes(t *testing.T) {
	for _, text := range []string{
		"timestamp,client,op,value,start,end\n2,1,write,5,1,2\n4,1,write,6,2.5,4\n3,2,read,5,2.6,3\n",
		"client,start,op,value,time,end\n1,1,write,5,2,2\n1,2.5,write,6,4,4\n2,2.6,read,5,3,3\n",
		`{"time":2,"client":1,"op":"write","value":5,"start":1,"end":2} {"time":4,"client":1,"op":"write","value":6,"start":2.5,"end":4}` +
			`{"time":3,"client":2,"op":"read","value":5,"start":2.6,"end":3}`,
	} {
		r, j := checkText(t, text, check.Question{})
		require.Equal(t, check.Holds, j.Reports[0].Verdict, text)
		require.Empty(t, r.Unread, "the other is known, though it does not count")
		h, err := r.History()
		require.NoError(t, err)
		require.Equal(t, 1500*ms, h[1].Invoke-h[0].Invoke)
	}
}
