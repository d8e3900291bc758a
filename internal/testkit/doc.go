// Package testkit groups the packages that only our own tests use: the tiers of tests, seeded fuzzing, metamorphic relations,
// and models of published bugs. Helpers for users' tests belong in sim/simtest.
//
// They may import only sim.
package testkit
