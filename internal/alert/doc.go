// Package alert decides what reports of other tools and of people mean. It is pure.
package alert
