package command

import (
	"encoding/csv"
	"math"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

func TestMissionBoundsBelongToTheFigureBesideThem(t *testing.T) {
	disks := groupsCase(60, 3, 4, 1e6, 96, hoursPerYear).oracle
	_, out := runDiagram(t, "series(60 * kofn(3, 4 * disk(mttf=1000000h, mttr=96h)))", "--mission", "1y")
	out.hasExactOrBounded(`no system failure # `, 1-disks.failed(hoursPerYear))
	out.has(`approximately; between # and #`, 1-simpson(disks.frequency, hoursPerYear), 1-disks.down(hoursPerYear))
}

// Without repair, 30 components last 162 hours with a probability of 7e-18, too small to survive a subtraction from 1.
func TestMissionPrintsNoRoundingErrors(t *testing.T) {
	_, out := runDiagram(t, groupsCase(10, 3, 3, 123, 3, 0).diagram, "--mission", "162h")
	require.Contains(t, out.text, "without repair 0 %")
}

func TestAvailabilityWithoutRepairIsTheMissionAverage(t *testing.T) {
	t.Chdir(t.TempDir())
	// The integral of (1 - exp(-t/mttf))^2 over the year.
	const x = hoursPerYear / 25000
	mean := 1 + 2*math.Expm1(-x)/x - math.Expm1(-2*x)/(2*x)
	atEnd := math.Pow(math.Expm1(-x), 2)
	args := []string{"parallel(2 * d(mttf=25000h))", "--mission", "1y", "--vary", "count=1,2,3", "--goal", "availability>95%"}
	code, out := runDiagram(t, args...)
	require.Equal(t, exitPass, code)
	out.has(`At count=2, availability by time is #`, 1-mean)

	j := runDiagramJSON(t, append(args, "--out", "res")...)
	j.has(t, map[string]float64{"availability": 1 - atEnd})
	point := diagramJSON(j["points"].([]any)[1].(map[string]any))
	point.has(t, map[string]float64{"unavailability": atEnd, "mean_unavailability": mean})

	table, err := os.ReadFile("res/points.csv")
	require.NoError(t, err)
	rows, err := csv.NewReader(strings.NewReader(string(table))).ReadAll()
	require.NoError(t, err)
	require.Equal(t, "point availability unavailability downtime_hours_per_year weakest mean_unavailability first_failure_hours reliability", strings.Join(rows[0], " "))
	for column, want := range map[int]float64{2: atEnd, 5: mean, 6: 37500, 7: 1 - atEnd} {
		got, err := strconv.ParseFloat(rows[2][column], 64)
		require.NoError(t, err)
		require.InEpsilon(t, want, got, 1e-9)
	}
	plot, err := os.ReadFile("res/nines.svg")
	require.NoError(t, err)
	require.NotContains(t, string(plot), "a year", "the nines at the end of a mission give no downtime")
}

func TestGoalIsNotDecidedByAnApproximation(t *testing.T) {
	code, out := runDiagram(t, "majority(21 * n(mttf=100h, mttr=20h))", "--goal", "first_failure>1.5y")
	require.Equal(t, exitPass, code, out.text)
	out.has(`first_failure is #`, groupsCase(1, 11, 21, 100, 20, 0).oracle.first())

	// This system has too many states for an exact value, and its repairs are long.
	groups := groupsCase(20, 2, 3, 200, 24, 0)
	want := groups.oracle.first()
	for factor, wantCode := range map[float64]int{0.5: exitPass, 0.99: exitUndecided, 1.01: exitUndecided, 5: exitFailed} {
		goal := "first_failure>" + strconv.FormatFloat(factor*want, 'g', -1, 64) + "h"
		code, out = runDiagram(t, groups.diagram, "--goal", goal)
		require.Equal(t, wantCode, code, out.text)
	}
}

func TestTargetIsRefusedWithoutRepair(t *testing.T) {
	code, _, errs := lightcone(t, "availability", "parallel(2 * d(mttf=25000h))", "--mission", "1y", "--target", "90%")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "components are never repaired")
	require.NotContains(t, errs, "NaN")
}

// The system fails with any of 200 triples. At time t it is down with a probability of about 200 (t/10h)^3, which is 15 %
// after an hour, and 4 % on average. Only the end is simulated, and that must not count against a goal of 90 %.
func TestSimulatedEndOfMissionOnlyBoundsTheAverage(t *testing.T) {
	long.Only(t, "builds a decision diagram of a million nodes")
	text, err := os.ReadFile("../../internal/availability/testdata/too-big-to-simulate.rbd")
	require.NoError(t, err)
	diagram := strings.ReplaceAll(string(text), "=0.9", "(mttf=10h)")
	j := runDiagramJSON(t, diagram, "--mission", "1h", "--simulate", "--goal", "availability>80%", "--goal", "availability>90%")
	findings := j.object("goal")["points"].([]any)[0].(map[string]any)["findings"].([]any)
	require.Equal(t, "met", findings[0].(map[string]any)["judgment"])
	require.Equal(t, "undecided", findings[1].(map[string]any)["judgment"])
}
