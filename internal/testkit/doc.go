// Package testkit groups the packages that only our own tests use: the tiers of tests, seeded fuzzing, metamorphic relations,
// models of published bugs, and shared assertions. Helpers for users' tests belong in sim/simtest.
package testkit
