// Package day lives through a day of the example team in fake time, with the real bus, arbiter and mailer, and the real reader of the files.
// The test plays the scheduler and the probers, because those watch a folder and start programs.
package day
