package command

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/availability"
)

// The examples from the course give the results printed there.
func TestAvailabilityOfTheCourse(t *testing.T) {
	for diagram, want := range map[string]string{
		"series(0.99, 0.99, 0.99, 0.99)":   "96.06 %",
		"series(5 * 0.99)":                 "95.099 %",
		"series(2 * 0.95)":                 "90.25 %",
		"parallel(0.95, 0.95)":             "99.75 %",
		"parallel(3 * 0.95)":               "99.9875 %",
		"kofn(2, 3 * 0.99)":                "99.9702 %",
		"majority(5 * 0.99)":               "99.9990149 %",
		"parallel(0.95, 0.95, 0.95, 0.95)": "99.999375 %",
		"series(parallel(3 * 95%), parallel(2 * 99%), kofn(2, 3 * 90%))": "97.178 %",
		"0.99999999999": "99.999999999 %",
		"0.5":           "50 %",
		"1":             "100 %",
		"not(a=0.9)":    "10 %",
		"b=95 %":        "95 %",
	} {
		code, out, errs := lightcone(t, "availability", diagram)
		require.Equal(t, exitPass, code, errs)
		require.Contains(t, out, "\nAvailable "+want+" of the time", diagram)
		require.NotContains(t, out, "\x1b")
	}
}

const shop = `# a shop
db(mttf=500h, mttr=2h)
web = parallel(2 * server(mttf=100h, mttr=5h))
series(web, db)
`

func TestAvailabilityOfAFile(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("shop.rbd", []byte(shop), 0o644))
	code, out, errs := lightcone(t, "availability", "--verbose", "shop.rbd", "--mission", "30 days", "--target", "99 %", "--cuts", "1")
	require.Equal(t, exitPass, code, errs)
	for _, want := range []string{
		`^series\(web=parallel\(server\.1\(mttf=100h, mttr=5h\), server\.2\(mttf=100h, mttr=5h\)\), db\(mttf=500h, mttr=2h\)\)\n`,
		`\n  unavailability +0\.0062426 +2\.205 nines\n`, // 1 - (1 - q^2)(1 - d), q = 5/105, d = 2/502
		`\n  downtime +2\.28 days a year +4\.49 h in 30 days\n`,
		`\n  mean up time +14\.3 days +from one outage to the next\n  mean down time +2\.16 h +per outage\n  first failure +after \d+\.\d days +mean, starting with all components up\n`,
		`\nthe first 30 days, starting with all components up\n  no system failure +12\.69 % +exact\n`,
		`\nprobability that a period of 30 days is at least 99 % available: \d\d\.\d+ % \(95 % confidence interval .*\), assuming exponential up and down times\n`,
		`\n  db +0\.00398406 .* single point of failure\n`,
		`\n2 minimal cut sets \(1 of size 1, 1 of size 2\)\n  0\.00398406  db\n  and 1 more\n`,
	} {
		require.Regexp(t, want, out)
	}
}

// Two drives are never replaced. Each survives a year with probability exp(-8760/25000), and the pair lasts 25000 (1 +
// 1/2) hours on average.
func TestAvailabilityWithoutRepair(t *testing.T) {
	for _, mission := range []string{"1y", "365d", "8760h"} {
		code, out, errs := lightcone(t, "availability", "parallel(2 * drive(mttf=25000h))", "--mission", mission, "--simulate")
		require.Equal(t, exitPass, code, errs)
		lost := 1 - math.Exp(-8760./25000)
		require.Contains(t, out, fmt.Sprintf("\n  no system failure  %.3f %%  ", 100*(1-lost*lost)))
		require.Contains(t, out, fmt.Sprintf("\n  first failure      after %.2f years  mean, starting with all components up\n", 37500./8760))
		require.NotContains(t, out, "mean up time")
		require.Regexp(t, `\n  time to first failure, h .* agrees\n`, out)
	}
	code, out, errs := lightcone(t, "availability", "series(db(mttf=500h, mttr=2h), drive(mttf=25000h))", "--mission", "1y", "--json")
	require.Equal(t, exitPass, code, errs)
	var r availability.Report
	require.NoError(t, json.Unmarshal([]byte(out), &r))
	require.True(t, r.Unrepaired)
	require.InEpsilon(t, 1/(1./500+1./25000), *r.FirstFailure, 1e-9)
	require.InEpsilon(t, math.Exp(-8760./25000)*500/502, r.Availability, 1e-9, "at the end of the mission")
	require.Nil(t, r.MUT)
}

func TestAvailabilityIsBrief(t *testing.T) {
	text := "x = 0.9; y = 0.8; series(in(zone=0.999, 60 * 0.99)"
	for n := 2; n < 10; n++ {
		text += ", parallel(" + strings.Repeat("0.9, ", n) + "0.9)"
	}
	code, out, errs := lightcone(t, "availability", "--verbose", text+")")
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "\nnote: defined and not used: x, y\n")
	require.Contains(t, out, "\n  and 73 more components of lower importance\n", "61 parts in the zone and 52 in parallel, of which 40 are shown")
	require.Contains(t, out, "\n69 minimal cut sets (61 of size 1, 1 of size 3, 1 of size 4, 1 of size 5, 1 of size 6, 1 of size 7, ...)\n")
	require.Contains(t, out, "\n  and 59 more\n")
}

func TestAvailabilityJSON(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("shop.rbd", []byte(shop), 0o644))
	code, out, errs := lightcone(t, "availability", "shop.rbd", "--json", "--simulate", "--out", "res", "--mission", "720h")
	require.Equal(t, exitPass, code, errs)
	var keys []string
	d := json.NewDecoder(strings.NewReader(out))
	_, err := d.Token()
	require.NoError(t, err)
	for d.More() {
		key, err := d.Token()
		require.NoError(t, err)
		keys = append(keys, key.(string))
		require.NoError(t, d.Decode(new(json.RawMessage)))
	}
	require.Equal(t, "format version name seed digest diagram unused availability unavailability nines downtime_hours_per_year downtime_hours_per_month "+
		"failures_per_hour failures_per_year mut_hours mdt_hours first_failure_hours first_failure_exact unrepaired monotone tree parts single_points cut_sets path_sets min_cut_bound crews mission target verdicts measures files",
		strings.Join(keys, " "))

	var r availability.Report
	require.NoError(t, json.Unmarshal([]byte(out), &r))
	db, web := 2./502, (5./105)*(5./105)
	u := db + web - db*web
	require.InEpsilon(t, u, r.Unavailability, 1e-12)
	frequency := (1-web)/502 + (1-db)*2*(5./105)/105 // each component's failure rate while it is critical
	require.InEpsilon(t, frequency, *r.Frequency, 1e-12)
	require.InEpsilon(t, u/frequency, *r.MDT, 1e-12)
	require.Equal(t, []string{"db"}, r.SinglePoints)
	require.Len(t, r.Measures, 6)
	for _, m := range r.Measures {
		require.True(t, *m.Agrees, m.Name)
	}
	require.Nil(t, r.Target)
	require.Positive(t, r.Mission.Failed)
	for _, f := range r.Files {
		info, err := os.Stat(f)
		require.NoError(t, err)
		require.Positive(t, info.Size(), f)
	}
	require.Contains(t, r.Files, filepath.Join("res", "convergence.svg"))

	_, again, _ := lightcone(t, "availability", "shop.rbd", "--json", "--simulate", "--out", "res", "--mission", "720h")
	require.Equal(t, out, again, "the same inputs, the same bytes, over earlier results")
	_, other, _ := lightcone(t, "availability", "shop.rbd", "--json", "--simulate", "--seed", "2")
	var o availability.Report
	require.NoError(t, json.Unmarshal([]byte(other), &o))
	require.NotEqual(t, *r.Measures[0].Value, *o.Measures[0].Value)
}

func TestAvailabilitySimulatesRareOutagesAndPlainProbabilities(t *testing.T) {
	for diagram, how := range map[string]string{
		"majority(5 * node(mttf=1000h, mttr=1h))": "component failures and repairs, with importance sampling",
		"parallel(2 * 0.9)":                       "component states sampled at random",
		"parallel(4 * 0.999)":                     "component failures and repairs, with importance sampling",
	} {
		code, out, errs := lightcone(t, "availability", diagram, "--simulate")
		require.Equal(t, exitPass, code, errs)
		require.Contains(t, out, "\nsimulated, seed 1: "+how+"\n")
		require.Regexp(t, `\n  unavailability, of the time .* agrees\n`, out)
	}
}

// The values are C1_3of5_c2 and C1_1of3_c1 of testdata/vectors.json in models/reliability.
func TestAvailabilityWithCrews(t *testing.T) {
	for text, want := range map[string]string{"kofn(3, 5 * n(mttf=1000h, mttr=10h))": "1.44153e-05", "parallel(3 * n(mttf=1000h, mttr=10h))": "5.82182e-06"} {
		crews := "1"
		if strings.HasPrefix(text, "kofn") {
			crews = "2"
		}
		code, out, errs := lightcone(t, "availability", "--verbose", text, "--crews", crews)
		require.Equal(t, exitPass, code, errs)
		first := regexp.MustCompile(`unavailability +(\S+)`).FindStringSubmatch(out)
		require.Equal(t, want, first[1], "the result with shared crews comes first")
	}
}

func TestAvailabilityOfWhatIsWrong(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("bad.rbd", []byte("a = series(b, 0.9)\nb = parallel(a,\n  1.5)\n"), 0o644))
	require.NoError(t, os.Mkdir("kept", 0o755))
	require.NoError(t, os.WriteFile("kept/mine.txt", nil, 0o644))
	for _, tt := range []struct {
		name, want string
		args       []string
	}{
		{"syntax", "diagram:1:11: got the end, want \",\" or \")\"\n    series(0.9\n              ^\n", []string{"series(0.9"}},
		{"all at once, with a caret", "diagram:1:8: got \"1.2\", want a probability from 0 to 1, or a percentage such as 1.2%\n    series(1.2, x)\n           ^\n" +
			"diagram:1:13: got \"x\", want the name of a defined component", []string{"series(1.2, x)"}},
		{"a file", "bad.rbd:1:12: got \"b\", want a diagram without cycles: b -> a -> b\n    a = series(b, 0.9)\n               ^\nbad.rbd:3:3: got \"1.5\"", []string{"bad.rbd"}},
		{"k", "want 1 to 2, the number of blocks", []string{"kofn(3, 0.9, 0.9)"}},
		{"MTTF", "want a mean time to failure of more than 0", []string{"db(mttf=0h, mttr=1h)"}},
		{"name twice", "want a unique name: line 1, column 8 defines this one", []string{"series(a=0.9, a=0.8)"}},
		{"no file", `diagram is "shop.rbd", want a file that exists or a diagram such as series(0.99, 0.999)`, []string{"shop.rbd"}},
		{"a directory", "kept is a directory, want a file", []string{"kept"}},
		{"nothing", "got the end, want a system", []string{""}},
		{"no argument", "availability has 0 arguments, want 1", nil},
		{"mission", `--mission: time is "3", want more than 0`, []string{"0.9", "--mission", "3"}},
		{"mission with a comma", `--mission: time is "1,5 h", want more than 0, in ms, s, min, h, d or y, such as 720h, with a decimal point: 1.5`, []string{"0.9", "--mission", "1,5 h"}},
		{"not of attributes", `diagram:1:1: got not(u=...), want not(part(u=...)) to negate a component, or "not"(u=...) for a component with this name`, []string{"not(u=0.1)"}},
		{"mission of what has no times", `component "part1" has no mean times, want MTTF, and MTTR if it is repaired`, []string{"0.9", "--mission", "3h"}},
		{"availability of what is never repaired", "needs a mission", []string{"parallel(2 * drive(mttf=25000h))", "--goal", "availability>99%"}},
		{"reliability without a mission", "add its length, as in --mission 1y", []string{"x(mttf=9h, mttr=1h)", "--goal", "reliability>99%"}},
		{"mean life of what has no times", `component "part1" has no mean times`, []string{"series(0.9, x(mttf=9h))"}},
		{"crews for what is never repaired", `--crews needs mean times to failure and repair for x`, []string{"x(mttf=9h)", "--mission", "1h", "--crews", "1"}},
		{"target of what is never repaired", "--target needs the system's mean up time and mean down time", []string{"x(mttf=9h)", "--mission", "1h", "--target", "99%"}},
		{"target", `--target: availability is "2", want a probability from 0 to 1`, []string{"0.9", "--target", "2"}},
		{"goal without a bound", "put it in quotes", []string{"0.9", "--goal", "availability"}},
		{"goal of another metric", "nearest is downtime", []string{"0.9", "--goal", "downtme<1h"}},
		{"vary without values", "want KEY=A,B,C", []string{"db=0.9", "--vary", "db"}},
		{"vary of what is not there", "whose keys are db.a", []string{"db=0.9", "--vary", "db.mttr=1h"}},
		{"vary of one of two counts", "could mean 2 places", []string{"series(2 * 0.9, 3 * 0.9)", "--vary", "count=1"}},
		{"vary to a wrong value", "this is at --vary count=0", []string{"series(2 * 0.9)", "--vary", "count=1,0"}},
		{"crews", "--crews is -1, want at least 1, or 0 for one crew per component", []string{"0.9", "--crews", "-1"}},
		{"crews of what has no times", `for part1: write each as in db(mttf=1000h, mttr=1h)`, []string{"0.9", "--crews", "1"}},
		{"a chain too large", "number of states is more than 262144, want fewer: the chain is too large, for --crews", []string{"kofn(3, 12 * n(mttf=1000h, mttr=10h))", "--crews", "1"}},
		{"cuts", "--cuts is -1, want at least 0", []string{"0.9", "--cuts", "-1"}},
		{"what is always up", "--simulate: the system is down with probability 0", []string{"1", "--simulate"}},
		{"somebody's directory", "kept holds another file (mine.txt)", []string{"0.9", "--out", "kept"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			code, out, errs := lightcone(t, append([]string{"availability"}, tt.args...)...)
			require.Equal(t, exitUsage, code)
			require.Empty(t, out)
			require.Contains(t, errs, tt.want)
		})
	}
	left, err := os.ReadDir(".")
	require.NoError(t, err)
	require.Len(t, left, 2, "nothing is left behind")
}

func TestAvailabilityExplainsOnlyTheNamesThatItMade(t *testing.T) {
	for diagram, generated := range map[string]string{
		"series(0.9, db=0.99)":       "part1",
		"series(part10=0.9, 0.99)":   "part1",
		"series(part1=0.9, 0.99)":    "part2",
		"series(part1=0.9, db=0.99)": "",
	} {
		code, out, errs := lightcone(t, "availability", "--verbose", diagram)
		require.Equal(t, exitPass, code, errs)
		require.Contains(t, out, "risk achievement worth")
		if generated == "" {
			require.NotContains(t, out, "without a name")
			continue
		}
		require.Contains(t, out, "as in "+generated+";")
	}
}
