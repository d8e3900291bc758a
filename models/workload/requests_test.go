package workload_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/sheet"
	"lightcone/internal/testkit/mutants"
	"lightcone/models/workload"
	"lightcone/sim"
)

// An unsorted trace with a web server's column names is replayed at its recorded times. Missing fields are sampled at
// random.
func TestReplay(t *testing.T) {
	list, err := workload.ReadRequests("Time (ms),User,Method,URL\n40,bob,POST,/a\n10,ann,GET,/a\n25,ann,,\n", sheet.Zero{})
	require.NoError(t, err)
	p := workload.Replay{Requests: list, Keys: workload.Uniform{N: 1}, Mix: workload.Mix{Append: 1}}
	require.NoError(t, p.Validate())
	r := sim.NewRand(1)
	var got []workload.Ask
	for n := uint64(0); ; n++ {
		a, ok := p.Next(n, &r)
		if !ok {
			break
		}
		got = append(got, a)
	}
	const ms = time.Millisecond
	require.Equal(t, []workload.Ask{
		{Wait: 10 * ms, Open: true, Kind: workload.Get, Key: "/a"},
		{Wait: 15 * ms, Open: true, Kind: workload.Append, Key: "k0"},
		{Wait: 15 * ms, Open: true, Kind: workload.Put, Key: "/a"},
	}, got)
	require.Equal(t, []string{"ann", "ann", "bob"}, []string{list[0].Client, list[1].Client, list[2].Client})

	for at, want := range map[time.Duration][2]time.Duration{0: {0, 0}, 10 * ms: {0, 0}, 11 * ms: {1, 10 * ms}, 25 * ms: {1, 10 * ms}, time.Second: {3, 40 * ms}} {
		n, before := p.From(at)
		require.Equal(t, want, [2]time.Duration{time.Duration(n), before}, at)
	}
}

func TestReadRequestsSaysWhatIsWrong(t *testing.T) {
	_, err := workload.ReadRequests("time,op\n1,get\nsoon,get\n2,frobnicate\n-1,get\n", sheet.Zero{})
	require.EqualError(t, err, `line 3, column 1: got "soon", want a time since the start, such as 1.5s, or 90.5 in seconds
line 4, column 3: got "frobnicate", want an operation: get, put, append, cas or delete
line 5, column 1: got "-1", want a time since the start, such as 1.5s, or 90.5 in seconds`)
	_, err = workload.ReadRequests("a,b\n1,2\n", sheet.Zero{})
	require.ErrorContains(t, err, "want a header with the columns time or timestamp")
}

// Any input is either rejected or parsed into a sorted list of requests that can be replayed.
func FuzzReadRequests(f *testing.F) {
	mutants.Add(f, "time,op,key\n1.5,get,a\n1,put,b\n", false)
	mutants.Add(f, "\"ts\";method\n2026-01-05 10:00:01;POST\n", true)
	f.Fuzz(func(t *testing.T, text string, known bool) {
		list, err := workload.ReadRequests(text, sheet.Zero{At: time.Unix(1767607200, 0), Known: known})
		if err != nil {
			return
		}
		p := workload.Replay{Requests: list, Keys: workload.Uniform{N: 1}, Mix: workload.Mix{Get: 1}}
		r := sim.NewRand(1)
		for n := range list {
			a, ok := p.Next(uint64(n), &r)
			require.True(t, ok && a.Wait >= 0 && a.Key != "")
		}
	})
}
