package cgo

// Call calls a C function. It is nil without cgo.
var Call func()
