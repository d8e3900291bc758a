package sweepspec

import "lightcone/internal/input/document"

// Expect gives the expected value of a statistic of a metric, at all points of a sweep or at some.
type Expect struct {
	Measure   string           `yaml:"metric" jsonschema:"required,minLength=1" jsonschema_description:"metric, by id or name (lightcone list metrics)"`
	Statistic string           `yaml:"statistic" jsonschema_description:"statistic of the metric over the seeds: mean, median, a percentile such as p5 or p99.9, sd, min, max or share, which is the fraction of runs in which the metric is present and not 0; default: mean"`
	Value     document.Formula `yaml:"value" jsonschema_description:"expected value: a number, a percentage, a duration, or a formula such as 1/(1-loss)^2. A formula refers to a factor by the last word of its name, and to a scenario value by its path; durations are in seconds. Functions include kofn(k, n, p), binomial(n, k), binomial_pmf(k, n, p) and binomial_cdf(k, n, p)"`
	AtMost    document.Formula `yaml:"at-most" jsonschema_description:"upper bound: a number, a percentage, a duration or a formula"`
	AtLeast   document.Formula `yaml:"at-least" jsonschema_description:"lower bound: a number, a percentage, a duration or a formula"`
	Within    *Percent         `yaml:"within" jsonschema_description:"tolerance relative to 'value', in addition to sampling error"`
	Where     LevelSet         `yaml:"where" jsonschema_description:"the settings to which this expectation applies, such as {policy: none}; default: all"`
	Because   string           `yaml:"because" jsonschema:"minLength=1,maxLength=500" jsonschema_description:"a known reason why the metric differs from 'value'; the sweep then expects a difference, and reports agreement as unexpected"`
}

// NamedFormula is a formula with its YAML key.
type NamedFormula struct {
	Key     string
	Formula document.Formula
}

// Formulas returns the formulas that are set.
func (e *Expect) Formulas() (list []NamedFormula) {
	for _, f := range []NamedFormula{{"value", e.Value}, {"at-most", e.AtMost}, {"at-least", e.AtLeast}} {
		if f.Formula.Is() {
			list = append(list, f)
		}
	}
	return list
}
