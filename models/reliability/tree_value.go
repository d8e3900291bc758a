package reliability

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// probability returns the probability of a basic event.
func (r *treeReader) probability(d *definition) float64 {
	content := d.element.content()
	if len(content) != 1 {
		r.wrong(d.element.at, fmt.Sprintf("%s with %d expressions", d.element.named(), len(content)), "one, its probability")
		return 0
	}
	q, ok := r.value(d, content[0])
	if ok && !(q >= 0 && q <= 1) {
		r.wrong(d.element.at, fmt.Sprintf("%s with probability %v", d.element.named(), q), "0 to 1")
	}
	return q
}

// function is an expression with a minimum and maximum number of arguments.
type function struct {
	least, most int
	of          func(x []float64) float64
}

// functionOf returns the function for an element name.
func functionOf(name string) (function, bool) {
	fold := func(f func(a, b float64) float64) func([]float64) float64 {
		return func(x []float64) float64 {
			v := x[0]
			for _, y := range x[1:] {
				v = f(v, y)
			}
			return v
		}
	}
	one := func(f func(float64) float64) function {
		return function{1, 1, func(x []float64) float64 { return f(x[0]) }}
	}
	const many = 1 << 10
	f, ok := map[string]function{
		"neg":   one(func(x float64) float64 { return -x }),
		"abs":   one(math.Abs),
		"exp":   one(exp),
		"log":   one(log),
		"log10": one(func(x float64) float64 { return log(x) / math.Ln10 }),
		"sqrt":  one(math.Sqrt),
		"add":   {1, many, fold(func(a, b float64) float64 { return a + b })},
		"sub":   {1, many, fold(func(a, b float64) float64 { return a - b })},
		"mul":   {1, many, fold(func(a, b float64) float64 { return float64(a * b) })},
		"div":   {1, many, fold(func(a, b float64) float64 { return a / b })},
		"min":   {1, many, fold(math.Min)},
		"max":   {1, many, fold(math.Max)},
		"pow":   {2, 2, fold(pow)},
		"mean": {1, many, func(x []float64) float64 {
			return fold(func(a, b float64) float64 { return a + b })(x) / float64(len(x))
		}},
		"exponential": {2, 2, func(x []float64) float64 { return -expm1(-float64(x[0] * x[1])) }},
		"GLM":         {4, 4, func(x []float64) float64 { return glm(x[0], x[1], x[2], x[3]) }},
		"Weibull": {4, 4, func(x []float64) float64 {
			return -expm1(-pow(max(x[3]-x[2], 0)/x[0], x[1]))
		}},
		"periodic-test":     {4, 4, func(x []float64) float64 { return tested(x[0], x[1], x[2], x[3]) }},
		"uniform-deviate":   {2, 2, func(x []float64) float64 { return (x[0] + x[1]) / 2 }},
		"normal-deviate":    {2, 2, func(x []float64) float64 { return x[0] }},
		"gamma-deviate":     {2, 2, func(x []float64) float64 { return float64(x[0] * x[1]) }},
		"beta-deviate":      {2, 2, func(x []float64) float64 { return x[0] / (x[0] + x[1]) }},
		"lognormal-deviate": {2, 3, lognormalMean},
	}[name]
	return f, ok
}

// glm returns the probability of being down at time t, given the probability gamma at the start and the failure and
// repair rates.
func glm(gamma, failing, repair, t float64) float64 {
	if failing+repair == 0 {
		return gamma
	}
	both := float64((failing + repair) * t)
	return float64(gamma*exp(-both)) + float64(failing/(failing+repair)*-expm1(-both))
}

// tested returns the probability of being down at time t with periodic tests that repair instantly. The tests start at
// time first.
func tested(failing, every, first, t float64) float64 {
	if t > first {
		t = math.Mod(t-first, every)
		if t == 0 {
			t = every
		}
	}
	return -expm1(-float64(failing * t))
}

// lognormalMean returns the mean of a lognormal deviate. Its arguments are the mean, an error factor and a level, or
// the mean and standard deviation of the logarithm.
func lognormalMean(x []float64) float64 {
	if len(x) == 3 {
		return x[0]
	}
	return exp(x[0] + float64(x[1]*x[1])/2)
}

const wantExpression = "an expression: float, int, parameter, system-mission-time, arithmetic (neg, add, sub, mul, div, min, max, mean, pow, exp, log, log10, sqrt, abs, pi), " +
	"exponential, GLM, Weibull, periodic-test or a deviate"

// value evaluates an expression. It returns false if the expression is invalid.
func (r *treeReader) value(d *definition, e *element) (float64, bool) {
	switch e.name {
	case "float", "int":
		v, err := strconv.ParseFloat(e.attribute["value"], 64)
		if err != nil || math.IsNaN(v) || math.IsInf(v, 0) {
			r.wrong(e.at, fmt.Sprintf("%s %q", e.name, short(e.attribute["value"])), "a number")
			return 0, false
		}
		return v, true
	case "pi":
		return math.Pi, true
	case "system-mission-time":
		if r.options.Mission == 0 && !r.timed {
			r.wrong(e.at, e.name, "a mission time too: this tree depends on it")
		}
		r.timed = true
		unit := cmp.Or(e.attribute["unit"], "hours")
		mission := r.options.Mission
		if unit == "years" {
			mission /= Year
		}
		return mission, r.fitsUnit(e, unit) && mission > 0
	case "parameter":
		v, ok := r.parameter(d, e)
		return v, r.fitsUnit(e, e.attribute["unit"]) && ok
	}
	f, known := functionOf(e.name)
	content := e.content()
	if !known {
		r.wrong(e.at, e.named(), wantExpression)
		return 0, false
	}
	if len(content) < f.least || len(content) > f.most {
		want := strconv.Itoa(f.least)
		if f.most > f.least {
			want = fmt.Sprintf("%d to %d", f.least, f.most)
		}
		r.wrong(e.at, fmt.Sprintf("%s of %d expressions", e.name, len(content)), want)
		return 0, false
	}
	all := true
	x := make([]float64, len(content))
	for i, k := range content {
		v, ok := r.value(d, k)
		x[i], all = v, all && ok
	}
	if !all {
		return 0, false
	}
	if e.name == "uniform-deviate" && x[0] > x[1] {
		r.wrong(e.at, fmt.Sprintf("uniform-deviate from %v to %v", x[0], x[1]), "min at most max")
		return 0, false
	}
	v := f.of(x)
	if math.IsNaN(v) || math.IsInf(v, 0) {
		r.wrong(e.at, fmt.Sprintf("%s of %v", e.name, x), "arguments for which it is a number")
		return 0, false
	}
	return v, true
}

// fitsUnit checks the unit of an element. A plain number has none, so nothing can be converted: all times and rates of a
// tree must use the same unit.
func (r *treeReader) fitsUnit(e *element, unit string) bool {
	got := fmt.Sprintf("%s with unit %q", e.name, short(unit))
	switch unit {
	case "", "bool", "int", "float", "demands":
		return true
	case "hours", "hours-1", "years", "years-1":
	default:
		r.wrong(e.at, got, "hours, hours-1, years or years-1; a rate of 1 fit is 1e-9 in hours-1")
		return false
	}
	base := strings.TrimSuffix(unit, "-1")
	r.unitOfTime = cmp.Or(r.unitOfTime, base)
	if base != r.unitOfTime {
		r.wrong(e.at, got, "the unit of the tree's other times and rates, "+r.unitOfTime+"; without a unit, system-mission-time is in hours")
	}
	return base == r.unitOfTime
}

func (r *treeReader) parameter(d *definition, e *element) (float64, bool) {
	p := r.parameters.look(d.path, e.attribute["name"])
	switch {
	case p == nil:
		r.wrong(e.at, e.named(), "the name of a parameter that is defined")
		return 0, false
	case p.state == looking:
		r.wrong(p.element.at, p.element.named(), "a value: this parameter depends on itself")
		return 0, false
	case p.state == found:
		v, ok := r.values[p]
		return v, ok
	}
	p.state = looking
	defer func() { p.state = found }()
	content := p.element.content()
	if len(content) != 1 {
		r.wrong(p.element.at, fmt.Sprintf("%s with %d expressions", p.element.named(), len(content)), "one")
		return 0, false
	}
	v, ok := r.value(p, content[0])
	ok = r.fitsUnit(p.element, p.element.attribute["unit"]) && ok
	if ok {
		r.values[p] = v
	}
	return v, ok
}
