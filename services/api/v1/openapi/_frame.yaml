openapi: 3.0.3
info:
  title: dmonitor
  version: "1"
  description: |
    Every node serves this API on the address of its page, and all nodes give the same answers.
    Send a token from `dmonitor creds token NAME` with each request. `x-role` is the lowest role that may use an operation.
    Later versions may add operations, parameters and fields.
servers:
  - url: /api/v1
security:
  - token: []
components:
  securitySchemes:
    token: {type: http, scheme: bearer}
  parameters:
    Host: {name: host, in: path, required: true, schema: {type: string}, example: db1}
    Test: {name: test, in: path, required: true, schema: {type: string}, example: ssh}
    Limit:
      name: limit
      in: query
      description: The most items in one page.
      schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
    After:
      name: after
      in: query
      description: The field `next` of the page before.
      schema: {type: string}
    Pattern:
      name: pattern
      in: query
      description: Only these checks. HOST or HOST/TEST, with the wildcards `*` and `?`; `@GROUP` stands for the hosts of a group.
      schema: {type: string}
    OnCallDryRun: {name: dry_run, in: query, description: "Say what would happen, with the warnings, and store nothing.", schema: {type: boolean}}
    OnCallYes: {name: "yes", in: query, description: Make the change also if it leaves nobody on call., schema: {type: boolean}}
  responses:
    Error:
      description: |
        400: the request can't be read. 401: no valid token. 403: the role is too low, or the host is outside the person's limit.
        404: it doesn't exist. 409: a file defines it, or it conflicts with who is on call. 412: somebody else has changed it. 413: the body is too large.
        422: a value is wrong. 429: too many requests. 503: no majority of the nodes; try again, or ask another node.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
  schemas:
    Error:
      type: object
      required: [error]
      properties:
        error: {type: string, description: What is wrong and what to do. The text is for people and may change.}
        line: {type: integer, description: The line of the mistake in the request's body.}
        warnings: {type: array, items: {type: string}, description: When a swap or an absence would leave nobody on call.}
        problems:
          type: array
          description: All mistakes in a check's file, or in a folder.
          items:
            type: object
            required: [file, message]
            properties:
              file: {type: string}
              line: {type: integer}
              message: {type: string}
              remedy: {type: string}
