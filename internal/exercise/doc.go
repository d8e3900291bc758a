// Package exercise groups the packages for exam questions, in which a scenario spells out an execution or some logs and lightcone
// computes the answer. Labs and their grading belong in notebooks and cmd/internal/commands/lab/course.
package exercise
