// Package exercise groups the packages for exam questions, in which a scenario spells out an execution or some logs and lightcone
// computes the answer. Labs and their grading belong in notebooks and internal/exercise/course.
package exercise
