package check_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim/check"
)

// held are replicas that hold these values of x, each at a place of the log.
func held(unsettled string, values ...string) check.Options {
	o := check.Options{Unsettled: unsettled}
	for i, v := range values {
		index, value, _ := strings.Cut(v, ":")
		state := map[string]string{}
		if value != "" {
			state["x"] = value
		}
		var at uint64
		_, _ = fmt.Sscan(index, &at)
		o.Replicas = append(o.Replicas, check.Replica{Name: fmt.Sprintf("n%d", i), State: state})
		o.Places = append(o.Places, check.Place{Index: at})
	}
	return o
}

// A replica that is behind lacks what came last. It has lost what it lacks before something later, and so has one that
// had the time for all.
func TestEffectsOnceOfReplicasThatAreBehind(t *testing.T) {
	h := timed(t, "1 a x c1 0 10", "2 a x c2 20 30", "1 a x c3 25 40", "2 a x c4 50 60")
	for _, c := range []struct {
		unsettled string
		held      []string
		want      string
	}{
		{"clients wrote", []string{"4:c1c2c3c4", "3:c1c2c3"}, "+"},
		{"clients wrote", []string{"4:c1c3c2c4", "0:"}, "+"},
		{"clients wrote", []string{"1:c1", "0:"}, "+"},         // who has more may be down
		{"clients wrote", []string{"2:c1c3", "2:c1c3"}, "+"},   // c2 was under way with c3
		{"clients wrote", []string{"4:c1c2c3c4", "1:c2"}, "-"}, // c1 had returned before
		{"clients wrote", []string{"3:c1c3c4", "3:c1c3c4"}, "-"},
		{"clients wrote", []string{"4:c1c2c3c4", "5:c1c2c1"}, "-"}, // twice is twice at any time
		{"", []string{"4:c1c2c3c4", "3:c1c2c3"}, "-"},
		{"", []string{"4:c1c2c3c4", "4:c1c2c3c4"}, "+"},
	} {
		verdicts(t, h, held(c.unsettled, c.held...), "effects-once"+c.want)
	}

	r := check.EffectsOnce(h, held("n1 is down", "3:c1c2c3"))
	require.Contains(t, r.Detail, "1 acknowledged ones are on no reachable replica, which is allowed: n1 is down")

	eventual := held("clients wrote", "0:c2", "0:c1") // without a log nobody need have c1 before c2
	eventual.Places = nil
	verdicts(t, h, eventual, "effects-once+")
}

// Replicas that have applied as much of the log must be equal at any time, others once they had the time for it.
func TestConvergenceOfReplicasThatAreBehind(t *testing.T) {
	for _, c := range []struct {
		unsettled string
		held      []string
		want      string
	}{
		{"clients wrote", []string{"2:ab", "1:a"}, "?"},
		{"clients wrote", []string{"2:ab", "1:a", "2:ab"}, "?"},
		{"clients wrote", []string{"2:ab", "1:a", "2:ac"}, "-"},
		{"clients wrote", []string{"2:ab", "1:ab"}, "+"}, // what came last changed nothing
		{"", []string{"2:ab", "1:a"}, "-"},
	} {
		verdicts(t, nil, held(c.unsettled, c.held...), "convergence"+c.want)
	}
	r := check.Convergence(nil, held("clients wrote", "2:ab", "1:a"))
	require.Equal(t, "replicas differ in 1 key, which is allowed: n1 has applied 1 command and n0 2, and clients wrote", r.Detail)

	replaced := held("clients wrote", "2:ab", "2:ac") // by leaders that took each other's place
	replaced.Places[1].Term = 1
	verdicts(t, nil, replaced, "convergence?")
}

// A detail tells where long values part and what is missing, the witness has them whole.
func TestDetailsAreShort(t *testing.T) {
	var lines []string
	value := ""
	for i := range 400 {
		lines = append(lines, fmt.Sprintf("1 a x c%d %d %d", i, 10*i, 10*i+5))
		value += fmt.Sprintf("c%d", i)
	}
	h := timed(t, lines...)
	short := strings.Replace(value, "c200", "", 1)
	for name, r := range map[string]check.Report{
		"c200":              check.EffectsOnce(h, held("", "1:"+short)),
		"from byte 693 on":  check.Convergence(nil, held("", "1:"+value, "1:"+short)),
		"n1 nothing more":   check.Convergence(nil, held("", "1:"+value, "1:"+value[:690])),
		"c1 (4.01s..4.02s)": check.Linearizable(timed(t, append(lines, "1 r x "+short+" 4010 4020")...), check.Options{}),
	} {
		require.Equal(t, check.Violated, r.Verdict, r)
		require.Contains(t, r.Detail, name)
		require.Less(t, len(r.Detail), 400)
		var text bytes.Buffer
		require.NoError(t, r.Witness.WriteText(&text))
		if name != "n1 nothing more" {
			require.Contains(t, text.String()+r.Witness.String(), short)
		}
	}
}
