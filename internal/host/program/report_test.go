package program

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/mutants"
	"lightcone/sim/check"
)

func TestReportsAreRead(t *testing.T) {
	for line, want := range map[string]Report{
		`{"lightcone":"invoke","id":7,"op":"get","key":"x"}`: {Kind: Invoke, ID: "7", Op: check.Op{Key: "x"}},
		`{"expect":1,"id":"a","key":5,"lightcone":"invoke","op":"cas","value":12345678901234567890}`: {
			Kind: Invoke, ID: "a", Op: check.Op{Kind: check.CompareAndSwap, Key: "5", Expect: "1", Value: "12345678901234567890"},
		},
		` { "lightcone" : "ok", "id" : 7, "value" : "" }` + "\r\n":     {Kind: OK, ID: "7", Result: Response{Value: new("")}},
		`{"lightcone":"ok","id":7,"value":null}`:                       {Kind: OK, ID: "7"},
		`{"lightcone":"violation","invariant":"sum","message":"is 3"}`: {Kind: Violation, Name: "sum", Text: "is 3"},
		`{"lightcone":"role","role":"leader"}`:                         {Kind: Role, Name: "leader"},
	} {
		got, ok, err := Parse([]byte(line))
		require.NoError(t, err, line)
		require.True(t, ok, line)
		require.Equal(t, want, got, line)
	}
}

func TestOrdinaryOutputIsNoReport(t *testing.T) {
	for _, line := range []string{
		"",
		"hello",
		`connected to "lightcone"`,
		`{"level":"info","name":"lightcone"}`,
		`{"level":"info","host":{"lightcone":1}}`,
		`["lightcone"]`,
	} {
		_, ok, err := Parse([]byte(line))
		require.NoError(t, err, line)
		require.False(t, ok, line)
	}
}

// A report that was dropped in silence could hide a violation.
func TestDamagedReportsAreErrors(t *testing.T) {
	for line, want := range map[string]string{
		`{"lightcone":"ok","id":7`:                                        "not one JSON object",
		`2026/01/01 00:00:01 {"lightcone":"violation","invariant":"x"}`:   "not one JSON object",
		`2026/01/01 00:00:01 {"invariant":"x", "lightcone": "violation"}`: "not one JSON object",
		`{"lightcone":"ok","id":7}{"lightcone":"ok","id":8}`:              "not one JSON object",
		`{"Lightcone":"violation","Invariant":"x"}`:                       "lower case",
		`{"lightcone":"done","id":7}`:                                     `"lightcone" is "done", want one of`,
		`{"lightcone":"ok","id":7,"val":"x"}`:                             `unknown key "val"`,
		`{"lightcone":"ok","id":7,"swapped":"yes"}`:                       "want true or false",
		`{"lightcone":"invoke","op":"put","key":[1]}`:                     `"id" is missing; "key" is [1], want a string or a number; "value" is missing`,
		`{"lightcone":"invoke","id":1,"op":"read","key":"x"}`:             `"op" is "read", want one of [get put append cas delete]`,
	} {
		_, ok, err := Parse([]byte(line))
		require.True(t, ok, line)
		require.ErrorContains(t, err, want, line)
	}
}

func TestResultsAreNeverGuessed(t *testing.T) {
	_, err := Response{}.of(check.CompareAndSwap)
	require.ErrorContains(t, err, `"swapped" is missing`)
	_, err = Response{}.of(check.Delete)
	require.ErrorContains(t, err, `"found" is missing`)

	empty, _ := Response{Value: new("")}.of(check.Get)
	require.Equal(t, check.Result{Found: true}, empty)
	missing, _ := Response{Value: new(""), Found: new(false)}.of(check.Get)
	require.Zero(t, missing)
}

func FuzzParse(f *testing.F) {
	mutants.Add(f, `{"lightcone":"invoke","id":7,"op":"cas","key":"x","value":"1","expect":"0"}`)
	mutants.Add(f, `{"lightcone":"ok","id":7,"swapped":true}`)
	f.Fuzz(func(t *testing.T, line string) {
		r, ok, err := Parse([]byte(line))
		if ok && err == nil {
			require.Contains(t, keys, r.Kind)
		}
		if !ok {
			require.NoError(t, err)
		}
	})
}

func TestMisspelledReportIsToldFromALog(t *testing.T) {
	for line, meant := range map[string]bool{
		`{"lightcome":"invoke","id":1,"op":"get","key":"x"}`:          true,
		`{"LIGHTCONE":"ok","id":1}`:                                   true,
		`12:00:00 {"light_cone":"violation","invariant":"a"}`:         true,
		`{"type":"invoke","id":1,"op":"get","key":"x"}`:               true,
		`map[id:1 key:x lightcone:invoke op:get]`:                     true,
		`{'lightcone': 'invoke', 'id': 1}`:                            true,
		`{"level":"info","msg":"invoke","id":1,"op":"get","key":"x"}`: false,
		`{"ligthcone":"Violation","invariant":"x"}`:                   true,
		`{Lightcone:violation Invariant:x}`:                           true,
		`lightcone=violation invariant=x`:                             true,
		`{"status":"ok","id":1}`:                                      false,
		`{"msg":"started by lightcone","role":"leader"}`:              false,
	} {
		_, ok, err := Parse([]byte(line))
		require.Equal(t, meant, ok, line)
		require.Equal(t, meant, err != nil, line)
	}
}
