// Package tests holds the tests that span several packages of experiments: those that run the built-in protocols and
// studies from a scenario. They are one package so that they link one test binary.
package tests
