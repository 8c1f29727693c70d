// Package desk is the kit that the desks in its folders share.
package desk
