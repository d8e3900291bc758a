// Package limit searches a range for the values that meet some goals. It makes no runs and no estimates: it reads the verdicts of
// package goal, and chooses the values to judge next.
//
//	s := limit.NewSeries(limit.Range{Low: 10, High: 900}, 10)
//	for round := s.Next(); round != nil; round = s.Next() {
//		for _, step := range round {
//			s.Add(limit.Look{Step: step, Point: judge(step.Value, step.Seeds)})
//		}
//	}
//	answer, result := limit.Decide(goals, "timeout", []*limit.Series{s})
//
// A look is one verdict on one value, from seeds that no earlier round has used. The first round scans the range. Later rounds
// narrow the brackets between different verdicts, and look for windows that the scan may have hidden. The last ones confirm each
// value that the answer names. Nothing assumes that the response is monotone.
//
// A named value is wrong only if two independent looks were wrong in the same way. A judge at 95 % errs on one side with a
// probability of 2.5 %, and a series has at most 80 looks, so that happens with a probability of at most 80 x 0.025² = 5 %. The
// values inside a window are sampled, and not confirmed.
//
// A round depends only on the earlier looks, so a search makes the same runs when it is resumed or split into shards.
package limit
