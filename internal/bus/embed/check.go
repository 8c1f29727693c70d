package embed

import "github.com/rs/zerolog"

// Check returns what is wrong with the addresses, without opening them: Start would refuse them.
func (o Options) Check() error {
	o.Log = zerolog.Nop()
	_, _, err := o.withDefaults().listeners()
	return err
}
