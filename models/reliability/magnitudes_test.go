package reliability_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"math"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	rel "lightcone/models/reliability"
)

// magnitudes returns numbers from a millionth to a million.
func magnitudes() []float64 {
	return long.Size([]float64{1e-6, 1e6}, []float64{1e-6, 1e-4, 0.01, 0.3, 1, 40, 1e3, 1e4, 1e6})
}

// A signature lists the parameters of an exported function or method.
type signature struct {
	receiver, name string
	parameters     []string
}

// signaturesWithNumbers reads from the source which exported functions take numbers, directly or in their receiver.
func signaturesWithNumbers(t *testing.T) (list []signature) {
	names, err := filepath.Glob("*.go")
	require.NoError(t, err)
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		for _, declaration := range file.Decls {
			f, ok := declaration.(*ast.FuncDecl)
			if !ok || !f.Name.IsExported() {
				continue
			}
			s := signature{name: f.Name.Name}
			takesNumbers := f.Recv != nil
			if f.Recv != nil {
				s.receiver = strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*")
			}
			for _, field := range f.Type.Params.List {
				takesNumbers = takesNumbers || !slices.Contains([]string{"string", "*Diagram", "...*Diagram", "...Link"}, types.ExprString(field.Type))
				for _, n := range field.Names {
					s.parameters = append(s.parameters, n.Name)
				}
				if field.Names == nil {
					s.parameters = append(s.parameters, "p")
				}
			}
			if takesNumbers && (s.receiver == "" || ast.IsExported(s.receiver) && !strings.HasSuffix(s.receiver, "Error") && s.receiver != "Refusal") {
				list = append(list, s)
			}
		}
	}
	return list
}

var functions = map[string]any{
	"Amdahl": rel.Amdahl, "Attempts": rel.Attempts, "Available": rel.Available,
	"ByBatches":    rel.ByBatches,
	"CautiousMean": rel.CautiousMean, "CautiousReach": rel.CautiousReach, "ClopperPearson": rel.ClopperPearson, "CommonCause": rel.CommonCause,
	"Conditional": rel.Conditional, "Copies": rel.Copies, "CumulativeHazard": rel.CumulativeHazard, "CyclesNeeded": rel.CyclesNeeded,
	"Dispersion": func(l rel.Law, t, _ float64) float64 { return rel.Dispersion(l, t, rel.Mean(l)) }, "Downtime": rel.Downtime,
	"DurabilityNines": rel.DurabilityNines,
	"FanOut":          rel.FanOut, "FanOutQuantile": rel.FanOutQuantile, "FitExponential": rel.FitExponential,
	"FitGamma": rel.FitGamma, "FitLogNormal": rel.FitLogNormal, "FitWeibull": rel.FitWeibull, "Grid": rel.Grid,
	"Hazard": rel.Hazard, "Hyperexponential": rel.Hyperexponential, "KaplanMeier": rel.KaplanMeier, "KofN": rel.KofN,
	"Leaf": rel.Leaf, "LumpStates": rel.LumpStates,
	"Mean":     rel.Mean,
	"NewChain": rel.NewChain, "Nines": rel.Nines,
	"OrderStatistics": rel.OrderStatistics, "Paired": rel.Paired, "Placement": rel.Placement,
	"PoissonBinomial": rel.PoissonBinomial, "RAID5": rel.RAID5, "RAID6": rel.RAID6, "Rate": rel.Rate, "Ratio": rel.Ratio,
	"ReedSolomon": rel.ReedSolomon, "Renewals": rel.Renewals,
	"Repaired": rel.Repaired, "Replication": rel.Replication,
	"ResidualLife": rel.ResidualLife, "RetryInOutage": rel.RetryInOutage, "RetryIndependent": rel.RetryIndependent, "RetryLoad": rel.RetryLoad,
	"ShareByBatches": rel.ShareByBatches, "SharedCrews": rel.SharedCrews, "SkewedMean": rel.SkewedMean,
	"Student": rel.Student, "Survival": rel.Survival,
	"UnavailabilityAlike": rel.UnavailabilityAlike, "UnavailabilityKofN": rel.UnavailabilityKofN,
	"Unavailable": rel.Unavailable,
	"Vote":        rel.Vote, "Widening": rel.Widening, "Wilson": rel.Wilson,
	"Woodruff": rel.Woodruff,
	"Explore": func(rate, _ float64) (*rel.Chain, []int, error) {
		return rel.Explore(0, func(from int, move func(int, float64)) { move(1-from, rate) })
	},
	"ParseTree": func(mission, _ float64) (*rel.FaultTree, error) {
		return parseTree(`<opsa-mef><define-gate name="top"><basic-event name="a"/></define-gate><define-basic-event name="a">
<exponential><float value="1"/><system-mission-time/></exponential></define-basic-event></opsa-mef>`, rel.TreeOptions{Mission: mission})
	},
}

// A pair of magnitudes gives the values for one call: a for the model, and b for what is asked of it.
type magnitudePair struct{ a, b float64 }

// probability maps the magnitudes to the range from a millionth to one minus a millionth.
func probability(x float64) float64 { return x / (1 + x) }

func spread(scale float64) []float64 {
	xs := make([]float64, 40)
	for i := range xs {
		xs[i] = scale * -math.Log((float64(i*7%40)+0.5)/40)
	}
	return xs
}

func (m magnitudePair) laws() []rel.Law {
	return []rel.Law{
		rel.Exponential{MTTF: m.a}, rel.Weibull{Shape: 0.7, Scale: m.a}, rel.Weibull{Shape: 3, Scale: m.a}, rel.LogNormal{Median: m.a, Sigma: 1},
		rel.Gamma{Shape: 2.5, Scale: m.a}, rel.Pareto{Least: m.a, Shape: 3}, rel.Lomax{Scale: m.a, Shape: 3},
		rel.Hyperexponential([]float64{0.9, 0.1}, []float64{m.a, 10 * m.a}), rel.First{Laws: []rel.Law{rel.Exponential{MTTF: m.a}, rel.Fixed{Value: m.b}}},
	}
}

// receivers returns new values of every type with methods.
func (m magnitudePair) receivers() []any {
	a, b := m.a, m.b
	system := rel.Repairable{Parts: 5, Need: 3, MTTF: a, MTTR: b, Crews: 2}
	diagram := rel.Majority(rel.Copies(3, rel.Part{MTTF: a, MTTR: b})...)
	cycles := rel.Cycles{Up: spread(a), Down: spread(b)}
	tally, weighted, weights := &rel.Tally{}, &rel.Weighted{}, &rel.Weights{}
	for _, x := range spread(a) {
		tally.Add(x)
		weighted.Add(math.Log(b), x)
		weights.Add(math.Log(x))
	}
	fit := sure(rel.FitWeibull(rel.Sample{Failed: spread(a)}))
	list := []any{
		rel.Alternating{MTTF: a, MTTR: b}, rel.Budget{Unavailability: probability(a), Window: b}, sure(system.Chain()),
		rel.Checkpoint{Cost: b, Restart: b, MTTF: a},
		sure(rel.KaplanMeier(rel.Sample{Failed: spread(a), Censored: spread(b)})), cycles.Tally(), cycles, diagram, sure(diagram.Solve()),
		rel.Domain{MTTF: a, MTTR: b, Parts: []rel.Part{{Q: 0.1}}}, rel.Wilson(3, 40, 0.95), fit, fit.Parameters[0], rel.Fixed{Value: a},
		rel.Leader{Nodes: 3, MTTF: a, MTTR: b, Failover: b / 100}, rel.Part{MTTF: a, MTTR: b}, rel.RelativeStop{Width: probability(a)}, system,
		rel.Replicated{Nodes: 1000, Replicas: 3}, rel.Sample{Failed: spread(a)},
		rel.Standby{Spares: 2, MTTF: a, MTTR: b, Dormant: 0.1, Missed: 0.1, Manual: b}, rel.RAID6(8, a, b),
		rel.Sums{Part: spread(b), Whole: slices.Repeat([]float64{a}, 40)}, tally, weighted, weights,
	}
	for _, l := range m.laws() {
		list = append(list, l)
	}
	return list
}

// argument returns a valid value for a parameter. earlier counts the plain numbers before it.
func (m magnitudePair) argument(s signature, name string, of reflect.Type, law rel.Law, earlier *int) any {
	probabilities := strings.Fields("p q u f rho hit share unavailability target width")
	switch {
	case of == reflect.TypeFor[float64]() && (name == "level" || name == "from" && s.name == "Widening"):
		return 0.95
	case of == reflect.TypeFor[float64]():
		x := []float64{m.b, m.a}[*earlier%2]
		*earlier++
		if slices.Contains(probabilities, name) || name == "to" || name == "a" && s.name == "Available" {
			return probability(x)
		}
		return x
	case of == reflect.TypeFor[int]():
		if n, ok := map[string]int{"n": 5, "m": 3, "steps": 16, "resamples": 50, "batches": 10, "events": 20, "part": 0, "from": 0}[name]; ok {
			return n
		}
		return 2
	case of == reflect.TypeFor[[]float64]() && s.receiver == "Chain", name == "p" && s.name == "LumpStates":
		return []float64{1, 0, 0, 0, 0, 0}
	case of == reflect.TypeFor[[]float64]() && (name == "q" || name == "letters"):
		return []float64{probability(m.a), probability(m.b)}
	case of == reflect.TypeFor[[]float64]():
		*earlier++
		return spread([]float64{m.a, m.b}[*earlier%2])
	case of == reflect.TypeFor[rel.Law]():
		return law
	}
	part := rel.Part{MTTF: m.a, MTTR: m.b}
	for _, v := range append(m.receivers(),
		"", true, []int{1, 1, 1, 1, 1, 1}, []bool{true, false, true}, []rel.Part{part, part}, rel.Copies(4, part),
		rand.New(rand.NewPCG(1, 2)), law.Quantile,
		func(state int) bool { return state%6 > 2 }, func(up []bool) bool { return up[0] }, func(int, int, float64) {}, slices.Max[[]float64],
	) {
		if reflect.TypeOf(v) == of {
			return v
		}
	}
	panic(fmt.Sprintf("no value for %s %v of %s", name, of, s.name))
}

// hasNaN reports whether a result, or an exported field of it, is not a number.
func hasNaN(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Float64:
		return math.IsNaN(v.Float())
	case reflect.Slice:
		for i := range v.Len() {
			if hasNaN(v.Index(i)) {
				return true
			}
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() && hasNaN(value) {
				return true
			}
		}
	}
	return false
}

// call calls a function with each distribution that it can take, and returns what is wrong with the results.
func (m magnitudePair) call(s signature, f reflect.Value) (problem string) {
	laws := m.laws()
	if !slices.Contains(slices.Collect(f.Type().Ins()), reflect.TypeFor[rel.Law]()) {
		laws = laws[:1]
	}
	for _, law := range long.Size(laws[:1], laws) {
		var arguments []reflect.Value
		numbers := 0
		for i := range f.Type().NumIn() {
			arguments = append(arguments, reflect.ValueOf(m.argument(s, s.parameters[i], f.Type().In(i), law, &numbers)))
		}
		call := f.Call
		if f.Type().IsVariadic() {
			call = f.CallSlice
		}
		results := call(arguments)
		isError := func(v reflect.Value) bool { return v.Type() == reflect.TypeFor[error]() && !v.IsNil() }
		if s.receiver == "Curve" { // NaN stands for a quantile that the sample does not reach, or an interval before any failure
			results = nil
		}
		if slices.ContainsFunc(results, hasNaN) && !slices.ContainsFunc(results, isError) {
			problem += fmt.Sprintf("with %T and %+v it returns %.80v\n", law, m, fmt.Sprint(results[0]))
		}
	}
	return problem
}

func TestEveryFunctionReturnsANumberOrAnError(t *testing.T) {
	if testing.Short() {
		t.Skip("it reads the source")
	}
	signatures := signaturesWithNumbers(t)
	t.Log(len(signatures), "functions and methods")
	for _, s := range signatures {
		t.Run(s.receiver+"."+s.name, func(t *testing.T) {
			calls := 0
			for _, a := range magnitudes() {
				for _, b := range magnitudes() {
					m := magnitudePair{a, b}
					if f, ok := functions[s.name]; ok && s.receiver == "" {
						calls++
						assert.Empty(t, m.call(s, reflect.ValueOf(f)))
						continue
					}
					for _, receiver := range m.receivers() {
						if v := reflect.ValueOf(receiver); reflect.Indirect(v).Type().Name() == s.receiver {
							calls++
							assert.Empty(t, m.call(s, v.MethodByName(s.name)))
						}
					}
				}
			}
			require.Positive(t, calls, "add it to functions, or its type to receivers")
		})
	}
}

func TestExponentialClosedForms(t *testing.T) {
	for _, mean := range magnitudes() {
		for _, x := range magnitudes() {
			near := func(what string, want, got, tolerance float64) {
				t.Helper()
				assert.InDelta(t, want, got, tolerance*want+1e-300, "%s with the mean %v at %v", what, mean, x)
			}
			halves := []rel.Law{rel.Exponential{MTTF: 2 * mean}, rel.Exponential{MTTF: 2 * mean}}
			for _, l := range []rel.Law{
				rel.Exponential{MTTF: mean}, rel.Weibull{Shape: 1, Scale: mean}, rel.Gamma{Shape: 1, Scale: mean},
				rel.Hyperexponential([]float64{0.3, 0.7}, []float64{mean, mean}), rel.First{Laws: halves},
			} {
				name := fmt.Sprintf(" of %T", l)
				near("CDF"+name, -math.Expm1(-x/mean), l.CDF(x), 1e-12)
				near("Survival"+name, math.Exp(-x/mean), rel.Survival(l, x), 1e-11)
				near("Quantile"+name, mean*math.Log1p(x), l.Quantile(probability(x)), 1e-8)
				near("Mean"+name, mean, rel.Mean(l), 1e-11)
				near("CumulativeHazard"+name, x/mean, rel.CumulativeHazard(l, x), 1e-11)
				near("Hazard"+name, 1/mean, rel.Hazard(l, x), 1e-8)
				near("Hazard at 0"+name, 1/mean, rel.Hazard(l, 0), 1e-8)
				near("Conditional"+name, math.Exp(-1), rel.Conditional(l, mean, x), 1e-3) // x may have 12 more digits than mean
				near("ResidualLife"+name, mean, rel.ResidualLife(l, x), 1e-7)
				near("FanOutQuantile"+name, -mean*math.Log1p(-math.Pow(0.5, 0.1)), rel.FanOutQuantile(l, 10, 0.5), 1e-9)
			}
			l := rel.Exponential{MTTF: mean}
			near("Dispersion", 1, rel.Dispersion(l, x, mean), 1e-4)
			near("ErlangRenewals", x/mean, rel.ErlangRenewals(1, mean, x), 1e-9)
			if m, err := rel.Renewals(l, x, 500); err == nil {
				near("Renewals", x/mean, m, 1e-9+math.Pow(x/mean/500, 2))
			}
			near("FitExponential", mean*sum(spread(1))/40, rel.Mean(sure(rel.FitExponential(rel.Sample{Failed: spread(mean)})).Law), 1e-12)

			// Two components in parallel, which x repairs.
			q := x / (mean + x)
			firstFailure := (3/mean + 1/x) / (2 / mean / mean)
			d := rel.Parallel(rel.Copies(2, rel.Part{MTTF: mean, MTTR: x})...)
			system := rel.Repairable{Parts: 2, Need: 1, MTTF: mean, MTTR: x}
			near("Diagram.Evaluate", q*q, sure(d.Evaluate()).Unavailability, 1e-12)
			near("Repairable.Unavailability", q*q, system.Unavailability(), 1e-12)
			near("Chain.Steady", q*q, sure(sure(system.Chain()).Steady())[2], 1e-12)
			near("Diagram.FirstFailure", firstFailure, sure(d.FirstFailure()).Hours, 1e-12)
			near("Repairable.FirstFailure", firstFailure, system.FirstFailure(), 1e-12)
			unlike := rel.Parallel(rel.Repaired("a", mean, 1), rel.Repaired("b", x, 1))
			near("Diagram.Lifetime", rel.MarshallOlkinMTTF(1/mean, 1/x, 0), sure(unlike.Lifetime()), 1e-9)

			// One component, over a period of x.
			alone := rel.Alternating{MTTF: mean, MTTR: mean / 9}
			mission := sure(rel.Repaired("a", alone.MTTF, alone.MTTR).Mission(x))
			near("Alternating.Point", 0.1*-math.Expm1(-10*x/mean), alone.Point(x), 1e-12)
			near("Mission.Unavailability", alone.Point(x), mission.Unavailability, 1e-12)
			near("Mission.Downtime", x*alone.Interval(x), mission.Downtime, 1e-7)
			near("Mission.Failed", -math.Expm1(-x/mean), mission.Failed, 1e-7)
			near("Alternating.DowntimeBeyond", -math.Expm1(-x/mean), alone.DowntimeBeyond(0, x), 1e-9)

			if x > 1e4*mean { // the downtime is then about normal
				near("Alternating.DowntimeWithin", 0.5, alone.DowntimeWithin(x/10, x), 0.01)
			}

			// The best interval y MTTF between checkpoints has 1 - y = exp(-y - Cost/MTTF).
			y := rel.Checkpoint{Cost: x, MTTF: mean}.Optimum() / mean
			near("Checkpoint.Optimum", -math.Expm1(-y-x/mean), y, 1e-12)
		}
	}
}

func sum(xs []float64) (total float64) {
	for _, x := range xs {
		total += x
	}
	return total
}
