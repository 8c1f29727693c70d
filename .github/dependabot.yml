version: 2
updates:
  # tests/arch demands that both modules ask for the same version of a dependency, so one pull request updates both.
  - package-ecosystem: gomod
    directories: ["/", "/tests"]
    schedule:
      interval: monthly
    ignore:
      # From 1.11 on, the driver supports no server before MySQL 8.0 and MariaDB 10.11. People still monitor those.
      - dependency-name: github.com/go-sql-driver/mysql
        versions: [">= 1.11"]
      # Later releases take ^ and $ in match() and search() for plain characters, which would make people's checks fail.
      - dependency-name: github.com/theory/jsonpath
        versions: [">= 0.14"]
    groups:
      # An update of NATS needs the long tests: see "Update NATS" in docs/development/recipes.md. The first group that fits counts.
      nats:
        patterns: ["github.com/nats-io/*"]
      nats-security:
        applies-to: security-updates
        patterns: ["github.com/nats-io/*"]
      go:
        patterns: ["*"]
      go-security:
        applies-to: security-updates
        patterns: ["*"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]

  # Dependabot reads the FROM lines. Update GO_IMAGE by hand, together with the Go version in go.mod and in the workflow.
  - package-ecosystem: docker
    directory: /
    schedule:
      interval: monthly
