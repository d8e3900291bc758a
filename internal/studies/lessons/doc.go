// Package lessons answers the questions of the introductory studies, whose runs and plots are declared in YAML.
//
// An answer takes its figures from the runs. If overrides remove what it rests on, the answer is empty, and the
// output opens as for any other scenario.
package lessons
