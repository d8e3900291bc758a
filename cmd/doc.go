// Package cmd holds the commands.
//
// Most programs need not import this package. Its folders are:
//
//	lightcone  the command, with the built-in protocols
//	command    its flags and output, as a library for a command with your own protocols
//	engines    the simulator as WebAssembly, for the web page
//	detvet     a vet tool that checks code for nondeterminism
//	internal   parts of the command, and the tools that check and release this module
//	tests      the tests of the whole repository: its layers, its manual and its installation
package cmd
