paths:
  /status:
    get:
      operationId: getStatus
      summary: What is down, and whether dmonitor itself is OK.
      description: The same as `dmonitor status --json`. The status code is 200 also if something is down.
      x-role: viewer
      responses:
        "200":
          description: The status.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Status"}
        default: {$ref: "#/components/responses/Error"}
schemas:
  Status:
    type: object
    required: [summary, well, itself, checks, down, acknowledged, suspected, partial, warnings, blind, paused, silences, planned_silences, maintenance, nodes, on_call]
    properties:
      summary: {type: string, description: One line for people.}
      well: {type: boolean, description: dmonitor itself has no urgent problem.}
      itself:
        type: array
        description: The problems of dmonitor itself, the urgent ones first.
        items:
          type: object
          required: [what, text, later]
          properties:
            what: {type: string}
            text: {type: string}
            remedy: {type: string}
            later: {type: boolean, description: It can wait for the morning.}
      trouble: {type: string, description: Why nothing can be stored now.}
      checks: {type: integer}
      down:
        type: array
        description: The open outages, the oldest first.
        items:
          type: object
          required: [outage, host, test, opened, votes]
          properties:
            outage: {type: string, description: The id of the outage.}
            host: {type: string}
            test: {type: string}
            opened: {type: string, format: date-time}
            votes: {type: array, items: {$ref: "#/components/schemas/Vote"}}
      acknowledged: {type: array, items: {$ref: "#/components/schemas/Acknowledgement"}}
      suspected: {type: array, items: {$ref: "#/components/schemas/Doubt"}}
      partial: {type: array, description: Checks that have long been down for too few sites., items: {$ref: "#/components/schemas/Doubt"}}
      warnings: {type: array, items: {$ref: "#/components/schemas/Doubt"}}
      blind:
        type: array
        description: Checks that too few nodes can run. `/checks?state=blind` lists them if they are more than 1,000.
        items:
          type: object
          required: [host, test, able, agree, why]
          properties:
            host: {type: string}
            test: {type: string}
            able: {type: integer}
            agree: {type: integer}
            why: {type: array, items: {type: string}}
      paused: {type: array, items: {$ref: "#/components/schemas/CheckName"}}
      silences: {type: array, items: {$ref: "#/components/schemas/Silence"}}
      planned_silences: {type: array, items: {$ref: "#/components/schemas/Silence"}}
      maintenance:
        type: array
        items:
          type: object
          required: [host, until]
          properties:
            host: {type: string}
            until: {type: string, format: date-time}
            because: {type: string}
      nodes:
        type: array
        description: The nodes that are up.
        items:
          type: object
          required: [node, site, version]
          properties:
            node: {type: string}
            site: {type: string}
            version: {type: string}
      on_call:
        type: array
        items:
          type: object
          required: [rota, people, until]
          properties:
            rota: {type: string}
            people: {type: array, items: {type: string}}
            until: {type: string, format: date-time, nullable: true}
      notices_pending: {type: integer, description: How many notifications are queued.}
  Doubt:
    type: object
    required: [host, test, output]
    properties:
      host: {type: string}
      test: {type: string}
      output: {type: string}
      since: {type: string, format: date-time}
