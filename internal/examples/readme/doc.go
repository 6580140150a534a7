// Package readme has only tests: the examples of the README, which package docgen copies there.
package readme
