# The linters that pay: each of these finds mistakes, or keeps a rule of the house at the line where it is broken.
# Who may import whom, and which packages are pure, is in tests/arch.
version: "2"

run:
  timeout: 15m
  build-tags: [acme, alertmanager, bench, browser, cluster, compose, day, deb, elections, far, helm, install, large, metrics, mta, netns, plugins, release, setup, storm, system, upgrade, years]

formatters:
  enable: [gofumpt, gci] # gci orders imports as goimports does, but doesn't start Go for every file
  settings:
    gci:
      sections: [standard, default, prefix(github.com/dmonitor/dmonitor)]

linters:
  default: none
  enable:
    - asciicheck
    - bidichk
    - bodyclose
    - copyloopvar
    - depguard
    - durationcheck
    - errcheck
    - errname
    - errorlint
    - forbidigo
    - gocheckcompilerdirectives
    - gochecknoinits
    - govet
    - ineffassign
    - makezero
    - misspell
    - modernize
    - nilerr
    - nolintlint
    - revive
    - rowserrcheck
    - staticcheck
    - testifylint
    - unconvert
    - unused
    - usetesting
    - wastedassign
  settings:
    depguard:
      rules:
        server:
          files: ["!**/internal/bus/embed/**", "!**/tests/**", "!$test"]
          list-mode: lax
          deny:
            - {pkg: github.com/nats-io/nats-server, desc: only internal/bus/embed imports the server}
        logging:
          files: ["!$test"]
          list-mode: lax
          deny:
            - {pkg: log$, desc: use zerolog}
            - {pkg: github.com/pkg/errors, desc: use fmt.Errorf and %w}
            - {pkg: io/ioutil, desc: use io and os}
    errcheck:
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
    forbidigo:
      forbid:
        - pattern: ^time\.Sleep$
          msg: wait for what you are waiting for, by a channel, a deadline or testing/synctest
    govet:
      enable: [nilness, unusedwrite, waitgroup]
    revive:
      rules:
        - {name: blank-imports}
        - {name: context-as-argument}
        - {name: error-naming}
        - {name: error-return}
        - {name: error-strings}
        - {name: errorf}
        - {name: exported}
        - {name: increment-decrement}
        - {name: package-comments}
        - {name: range}
        - {name: receiver-naming}
        - {name: superfluous-else}
        - {name: time-naming}
        - {name: unexported-return}
        - {name: unreachable-code}
        - {name: var-declaration}
        - {name: function-length, arguments: [80, 0]}
    staticcheck:
      checks: [all, -ST1000, -QF1001, -QF1008]
    misspell:
      ignore-rules: [agre, mosquitto] # a misspelt setting, in a test; an MQTT broker
    nolintlint:
      require-explanation: true
      require-specific: true
  exclusions:
    presets: [std-error-handling]
    rules:
      - path: _test\.go
        linters: [errcheck, errname, errorlint, forbidigo]
      # A helper that polls with a deadline is how tests wait; it has to pause between two looks.
      - path: tests/(bench|browser|cluster|rig)/
        linters: [forbidigo]
      - path: _test\.go
        linters: [revive]
        text: function-length

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
