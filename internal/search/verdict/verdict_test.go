package verdict

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestDecide(t *testing.T) {
	goal := []Goal{{Name: "goal"}}
	end := []Goal{{Name: "end", Ends: true}}
	for name, c := range map[string]struct {
		facts Facts // of 100 runs with a check
		want  Reason
	}{
		"nothing amiss":                {Facts{}, ""},
		"nine in ten idle":             {Facts{Idle: 90}, ""},
		"more idle":                    {Facts{Idle: 91}, Idle},
		"one response":                 {Facts{Unanswered: 99}, ""},
		"no response":                  {Facts{Unanswered: 100}, Idle},
		"some outside":                 {Facts{Outside: 90}, ""},
		"nearly all outside":           {Facts{Outside: 91}, OutsideModel},
		"one outside in a row":         {Facts{Search: Row, Outside: 1}, OutsideModel},
		"some dropped":                 {Facts{Dropped: 10}, ""},
		"over a tenth dropped":         {Facts{Dropped: 11}, Stopped},
		"one overrun":                  {Facts{Overrun: &Overrun{}}, Stopped},
		"storm":                        {Facts{StormWithoutFaults: &sim.Result{}}, Storm},
		"storm after the end":          {Facts{StormWithoutFaults: &sim.Result{}, Ended: 100}, ""},
		"one run":                      {Facts{IsOneRun: true}, SameRun},
		"one run with random contents": {Facts{IsOneRun: true, HasDrawn: true}, ""},
		"one run as written":           {Facts{IsOneRun: true, Search: AsWritten}, ""},
		"hunt of former course":        {Facts{IsFormerCourse: true, MissedFaults: []string{"no leader"}}, ""},
		"run of former course":         {Facts{IsFormerCourse: true, Search: AsWritten, MissedFaults: []string{"no leader"}}, NoFault},
		"random faults":                {Facts{MissedRandomFaults: true}, NoFault},
		"promise":                      {Facts{Unexamined: []string{"no get"}, IsCutShort: true}, Unexamined},
		"liveness":                     {Facts{Preempted: []string{"done"}}, Unexamined},
		"goal":                         {Facts{Unreached: goal}, NotReached},
		"goal with a small budget":     {Facts{Unreached: goal, IsCutShort: true}, ""},
		"goal in a row":                {Facts{Unreached: goal, Search: Row}, ""},
		"goal that is ruled out":       {Facts{Unreached: []Goal{{IsUnreachable: true}}, Search: AsWritten}, ""},
		"end in a hunt":                {Facts{Unreached: end}, ""},
		"end of a test as written":     {Facts{Unreached: end, Search: AsWritten}, NotReached},
		"replay":                       {Facts{IsReplay: true, Idle: 100, Unreached: goal}, ""},
		"idle explains a goal":         {Facts{Idle: 100, Unreached: goal}, Idle},
		"former course":                {Facts{IsFormerCourse: true, Search: AsWritten, Idle: 100, MissedRandomFaults: true}, ""},
		"idle hunt of former course":   {Facts{IsFormerCourse: true, Idle: 100}, Idle},
	} {
		t.Run(name, func(t *testing.T) {
			c.facts.Runs = 100
			c.facts.HasCheck = true
			v := Decide(c.facts)
			if c.want == "" {
				require.NoError(t, v.Err())
				return
			}
			require.Len(t, v, 1)
			require.Equal(t, c.want, v[0].Reason)
		})
	}
}

func TestOneSeedNeedsACheckButNoVariety(t *testing.T) {
	require.True(t, Decide(Facts{Runs: 1, HasCheck: true, IsOneRun: true}).Passed())
	require.Equal(t, Unchecked, Decide(Facts{Runs: 1})[0].Reason)
	require.Equal(t, NoRuns, Decide(Facts{})[0].Reason)
}
