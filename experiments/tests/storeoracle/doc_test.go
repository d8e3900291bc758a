// Package storeoracle has only tests. They compare what each key-value store says of its availability and its lost writes
// with what real operations show. They know nothing about any protocol, and take each store's settings from its declared
// parameters, so a new store or parameter is covered without an edit. Further tests check that each setting and each request
// is used as written, or reported.
package storeoracle
