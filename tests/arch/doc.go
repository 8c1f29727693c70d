// Package arch checks the structure of the project: which part may import which, what the pure packages must not use, that
// every package says what it guarantees, that the product is one module that anybody can install, that small helpers exist
// once, that the program doesn't read its own English, and that the pages for contributors name only paths that exist.
//
// Every rule is a function from a Tree (any fs.FS) to its findings. So each rule is also tested on small made-up trees, which
// would show a rule that can never fail. The rules only read source text; nothing is built or run. So they take less than a
// second, and cover the files of every platform at once.
//
// Go's test cache doesn't notice changes outside the tests' own module: run these with -count=1, as make test does.
package arch
