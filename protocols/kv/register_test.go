package kv

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/check"
)

func TestRegisterAgreesWithTheFullCheck(t *testing.T) {
	verdicts := map[check.Verdict]int{}
	for seed := range uint64(1000) {
		random := sim.NewRand(seed)
		r := newRegister()
		results := []Result{{}}
		var history check.History
		for now := sim.Time(0); now < 60 && !r.doubtful; now++ {
			i := len(history) - random.IntN(min(len(history), 5)+1)
			if i == len(history) {
				op := Op{Kind: Get}
				if random.IntN(2) == 0 {
					op = Op{Kind: Put, Value: strconv.Itoa(i)}
					results = append(results, Result{Value: op.Value, Found: true})
				}
				history = append(history, check.Operation{ID: i, Client: i, Op: op, Invoke: now, Return: sim.Never})
				r.invoked(op, now)
				continue
			}
			op := &history[i]
			if op.Outcome != check.Unknown {
				continue
			}
			op.Return = now
			op.Outcome = check.OK
			if random.IntN(10) == 0 {
				op.Outcome = check.Failed
			} else if op.Op.Kind == Get {
				op.Result = results[max(len(results)-1-random.IntN(3), 0)]
			}
			r.returned(op)
			verdict := check.Linearizable(history, check.Options{}).Verdict
			require.Equal(t, verdict != check.Holds, r.doubtful, "seed %d", seed)
			verdicts[verdict]++
		}
	}
	require.Greater(t, min(verdicts[check.Holds], verdicts[check.Violated]), 100)
}
