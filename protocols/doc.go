// Package protocols lists the built-in protocols that a scenario can name. Each protocol and its declaration are in a
// subdirectory.
//
//	for _, p := range protocols.Catalog() {
//		fmt.Println(p.Name, p.About)
//	}
//
// Your own protocol does not need to be listed here: any sim.Process can be run.
package protocols
