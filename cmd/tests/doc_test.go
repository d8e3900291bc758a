// Package tests holds the tests of the whole repository: its layers, its manual, its installation, and users' projects
// that run the built command. They are one package so that they link one test binary.
package tests

// repository is the top folder of this module.
const repository = "../.."
