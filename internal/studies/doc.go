// Package studies holds the built-in studies, the types from which a study is built, and helpers that several studies
// share.
//
// A study is a directory TOPIC/NAME in experiments/studies, with a scenario.yaml and a README. If YAML is not enough, the
// study has Go code in the folder NAME here, with a function New that extends the declared study. Package experiments lists
// every study. A study is one of three types:
//
//	Declared  the scenario declares everything: factors, metrics, expected values and plots
//	Sweep     the scenario declares a sweep, and functions add metrics, closed forms and figures
//	Trials    the study makes its own runs, and functions define the points, the trials and the report
//
// Expecting is like Declare, but also shows the expected values in the output of a single run. The example for Trials
// is a complete study. A Report collects metrics, verdicts, tables and figures, and keeps the first error. Observe and
// Run execute runs. Each and Curve build data for figures.
//
// A study derives a separate random stream for each point, with sim.NewRand(seed, sim.ForStudy, purpose, point), so
// that adding a point does not change the others.
package studies
