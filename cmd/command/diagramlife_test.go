package command

import (
	"math"
	"os"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/goal"
)

func TestReliabilityGoalFindsTheLeastCount(t *testing.T) {
	lost := 1 - 1/math.E
	for _, c := range []struct {
		diagram, mission, goal, count string
		want                          float64
	}{
		{"parallel(2 * unit(mttf=1000h))", "1000h", "reliability>=95%", "7", 1 - math.Pow(lost, 7)},
		{"parallel(2 * unit(lambda=1/y))", "1y", "reliability>0.8", "4", 1 - math.Pow(lost, 4)},
		{"standby(2 * unit(mttf=1000h))", "1000h", "reliability>=95%", "4", (1 + 1 + 1./2 + 1./6) / math.E},
		{"series(db(mttf=10000h, mttr=1h), parallel(2 * unit(mttf=1000h)))", "1000h", "reliability>=80%", "5", math.Exp(-0.1) * (1 - math.Pow(lost, 5))},
	} {
		code, out := runDiagram(t, c.diagram, "--mission", c.mission, "--vary", "count=1..10", "--goal", c.goal)
		require.Equal(t, exitPass, code, out.text)
		j := runDiagramJSON(t, c.diagram, "--mission", c.mission, "--vary", "count=1..10", "--goal", c.goal)
		require.Contains(t, out.text, "count="+c.count)
		require.InEpsilon(t, c.want, 1-j.object("mission")["failed"].(float64), 1e-9, c.diagram)
	}
}

func TestReliabilityGoalClaimsOnlyWhatIsKnown(t *testing.T) {
	const large = "availability series(60*kofn(3,4*disk(mttf=1000000h,mttr=96h))) --mission 1y" // it fails in 0.06 % of the years
	for _, c := range []struct {
		line, goal string
		want       goal.Judgment
	}{
		{"availability x(mttf=1000h,mttr=1h) --mission 1000h", "reliability>36%", goal.Met},
		{"availability x(mttf=1000h,mttr=1h) --mission 1000h", "reliability>37%", goal.Missed},
		{"availability standby(3*u(mttf=1e6h)) --mission 1h", "reliability>99.9999999999999999%", goal.Met}, // it fails with 1.7e-19
		{"availability standby(3*u(mttf=1e6h)) --mission 1h", "reliability>99.99999999999999999%", goal.Missed},
		{"availability parallel(2*x(mttf=1000h,mttr=1h)) --mission 1h --crews 1", "reliability>50%", goal.Undecided},
		{large, "reliability>99.9%", goal.Met},
		{large, "reliability>99.99%", goal.Undecided},
		{large, "reliability>99.9999%", goal.Missed},
	} {
		require.Equal(t, c.want, answerTo(t, c.line, c.goal).Judgment, "%s %s", c.line, c.goal)
	}
}

func TestMeanLifeNeedsNoMission(t *testing.T) {
	for diagram, hours := range map[string]float64{
		"kofn(4, 5 * unit(lambda=0.0005))":                  2000 * (1./5 + 1./4),
		"parallel(2 * drive(mttf=25000h))":                  25000 * (1./2 + 1),
		"standby(2 * unit(mttf=1000h), switch=0.9)":         1000 * (1 + 0.9),
		"series(db(mttf=500h, mttr=2h), drive(mttf=2000h))": 1 / (1./500 + 1./2000),
	} {
		code, out := runDiagram(t, diagram)
		require.Equal(t, exitPass, code)
		require.Regexp(t, `(mean life|first failure) is `+strconv.Itoa(int(math.Round(hours)))+` h\.`, out.text)
		require.NotContains(t, out.text, "%", "an availability needs a mission")
		runDiagramJSON(t, diagram).has(t, map[string]float64{"first_failure_hours": hours})
		runDiagramJSON(t, diagram, "--mission", "7h").has(t, map[string]float64{"first_failure_hours": hours})
	}
	answer := answerTo(t, "availability standby(2*u(mttf=1000h)) --vary count=1,2,3,4", "first_failure>2500h")
	require.Equal(t, 2, answer.Point)
}

func TestStandbyAgreesWithItsSimulation(t *testing.T) {
	for diagram, want := range map[string]float64{
		"standby(2 * unit(mttf=1000h), switch=0.9)":        (1 + 0.9) / math.E,
		"standby(2 * unit(mttf=1000h), dormant=0.5)":       (1 + 2*(1-math.Exp(-0.5))) / math.E,
		"standby(a(mttf=500h), b(mttf=1000h), switch=50%)": math.Exp(-2) + math.Exp(-1) - math.Exp(-2),
		"series(2 * standby(2 * unit(mttf=1000h)))":        math.Pow(2/math.E, 2),
	} {
		code, out := runDiagram(t, diagram, "--mission", "1000h", "--simulate")
		require.Equal(t, exitPass, code, out.text)
		out.has(`no system failure # exact`, want)
		require.Len(t, out.find(` agrees `), 2, out.text)
	}

	// This system has no closed form.
	const mixed = "kofn(2, 2 * standby(a(mttf=300h), b(mttf=900h), c(mttf=200h), switch=0.8, dormant=0.4), db(mttf=500h, mttr=200h))"
	code, out := runDiagram(t, mixed, "--mission", "1000h", "--simulate")
	require.Equal(t, exitPass, code, out.text)
	require.Len(t, out.find(` agrees `), 2, out.text)
}

func TestSystemWithoutRepairHasASurvivalCurve(t *testing.T) {
	t.Chdir(t.TempDir())
	runDiagram(t, "standby(2 * pump(mttf=1000h), switch=0.9)", "--vary", "count=2,3", "--out", "res")
	for name, want := range map[string]string{"survival.svg": "count=3", "diagram.svg": "pump.2 (spare)", "report.html": "2710 h"} {
		text, err := os.ReadFile("res/" + name)
		require.NoError(t, err)
		require.Contains(t, string(text), want, name)
	}
	require.NoFileExists(t, "res/nines.svg", "the nines need a mission")
}

func TestStandbyOptionsCanBeVaried(t *testing.T) {
	_, out := runDiagram(t, "a(mttf=1000h); b(mttf=1000h); standby(a, b, switch=0.9)", "--vary", "switch=0.5")
	out.has(` 0\.5 # `, 1500)
	_, out = runDiagram(t, "series(switch=1, standby(2 * u(mttf=1000h), dormant=0.1))", "--vary", "dormant=0.25", "--vary", "switch.u=0")
	out.has(` 0\.25 0 # `, 1000+1000/1.25)
}
