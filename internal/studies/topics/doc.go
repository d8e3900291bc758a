// Package topics describes the protocols, models, studies, checks, planted bugs, faults, distributions and metrics that
// scenarios can refer to.
//
//	for _, t := range topics.Of(experiments.Catalog()) {
//		fmt.Println(t.Name, len(t.Items))
//	}
package topics
