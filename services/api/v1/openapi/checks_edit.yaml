paths:
  /checks/{host}/{test}:
    parameters:
      - $ref: "#/components/parameters/Host"
      - $ref: "#/components/parameters/Test"
    get:
      operationId: getCheck
      summary: A check that was made by the API or on the page
      description: "With `Accept: application/yaml` the reply is only the check's file. With its ETag in `If-None-Match`, the reply is 304."
      x-role: editor
      responses:
        "304": {description: The check has not changed.}
        "200":
          description: The check.
          headers:
            ETag: {description: The revision in quotes., schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/StoredCheck"}
        "409":
          description: A file defines the check, and files win.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/FileConflict"}
        default: {$ref: "#/components/responses/Error"}
    put:
      operationId: putCheck
      summary: Add a check, or replace its file
      description: A paused check stays paused. Only included plugins can be used, and no secrets, files or loopback addresses, unless editors.yaml allows them.
      x-role: editor
      parameters:
        - {name: dry_run, in: query, description: "Check everything, and change nothing.", schema: {type: boolean}}
        - {name: If-Match, in: header, description: "Only if the check still has one of these ETags; otherwise 412.", schema: {type: string}}
        - {name: If-None-Match, in: header, description: "`*`: only if the check doesn't exist; otherwise 412.", schema: {type: string}}
      requestBody:
        description: The check's file, as in hosts.d, which may be empty. Or the JSON that GET returns, of which `file`, `paused` and `group` count.
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CheckFile"}
            example: {interval: 5m}
          application/yaml:
            schema: {$ref: "#/components/schemas/CheckFile"}
            example: {interval: 5m}
      responses:
        "200":
          description: The check was changed, was the same already, or this is a dry run.
          headers:
            ETag: {description: The revision in quotes., schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/StoredCheck"}
        "201":
          description: The check was added.
          headers:
            ETag: {description: The revision in quotes., schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/StoredCheck"}
        "409":
          description: A file defines the check, and files win.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/FileConflict"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: deleteCheck
      summary: Delete a stored check
      x-role: editor
      parameters:
        - {name: dry_run, in: query, description: "Check everything, and change nothing.", schema: {type: boolean}}
        - {name: If-Match, in: header, description: "Only if the check still has one of these ETags; otherwise 412.", schema: {type: string}}
      responses:
        "204": {description: "The check was deleted, or in a dry run would be."}
        "409":
          description: A file defines the check, and files win.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/FileConflict"}
        default: {$ref: "#/components/responses/Error"}
  /checks/{host}/{test}/pause:
    parameters:
      - $ref: "#/components/parameters/Host"
      - $ref: "#/components/parameters/Test"
    post:
      operationId: pauseCheck
      summary: Stop running a stored check until it is resumed
      x-role: editor
      parameters:
        - {name: dry_run, in: query, description: "Check everything, and change nothing.", schema: {type: boolean}}
        - {name: If-Match, in: header, description: "Only if the check still has one of these ETags; otherwise 412.", schema: {type: string}}
      responses:
        "200":
          description: The check.
          headers:
            ETag: {description: The revision in quotes., schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/StoredCheck"}
        "409":
          description: A file defines the check, and files win.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/FileConflict"}
        default: {$ref: "#/components/responses/Error"}
  /checks/{host}/{test}/resume:
    parameters:
      - $ref: "#/components/parameters/Host"
      - $ref: "#/components/parameters/Test"
    post:
      operationId: resumeCheck
      summary: Run a paused check again
      x-role: editor
      parameters:
        - {name: dry_run, in: query, description: "Check everything, and change nothing.", schema: {type: boolean}}
        - {name: If-Match, in: header, description: "Only if the check still has one of these ETags; otherwise 412.", schema: {type: string}}
      responses:
        "200":
          description: The check.
          headers:
            ETag: {description: The revision in quotes., schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/StoredCheck"}
        "409":
          description: A file defines the check, and files win.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/FileConflict"}
        default: {$ref: "#/components/responses/Error"}
  /try/{host}/{test}:
    parameters:
      - $ref: "#/components/parameters/Host"
      - $ref: "#/components/parameters/Test"
    post:
      operationId: tryCheck
      summary: Run a check on all of its nodes now
      description: Without a body it runs the configured check, and the results count like all others.
      x-role: operator
      requestBody:
        description: A check's file to try instead. That needs the role editor. Nothing is stored, and the results don't count.
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CheckFile"}
            example: {}
          application/yaml:
            schema: {$ref: "#/components/schemas/CheckFile"}
            example: {}
      responses:
        "200":
          description: The results, whatever they are.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Tried"}
        default: {$ref: "#/components/responses/Error"}
schemas:
  CheckFile:
    type: object
    description: The keys of a check's file, such as url, assert, plugin, args, expect, interval and for.
    additionalProperties: true
  StoredCheck:
    type: object
    required: [host, test, file, paused]
    properties:
      host: {type: string}
      test: {type: string}
      file: {type: string, description: The text as it was sent.}
      paused: {type: boolean}
      group: {type: string, description: "The group that the check's host joins; empty: none. Only an editor without `hosts` may change it."}
      revision: {type: string, description: Another one after each change. A dry run has none.}
      changed_by: {type: string}
      changed: {type: string, format: date-time}
      action: {type: string, description: "What the request did, or would do: added, changed, paused, resumed or unchanged."}
      dry_run: {type: boolean}
  FileConflict:
    type: object
    required: [error, node, file]
    properties:
      error: {type: string}
      node: {type: string, description: The node that has the file.}
      file: {type: string, description: Its path in the configuration folder.}
  Tried:
    type: object
    required: [host, test, results, silent]
    properties:
      host: {type: string}
      test: {type: string}
      results:
        type: array
        items: {$ref: "#/components/schemas/TriedResult"}
      silent:
        type: array
        description: The nodes that didn't answer in time.
        items: {type: string}
  TriedResult:
    type: object
    required: [node, status, output, elapsed_ms]
    properties:
      node: {type: string}
      status: {type: string, description: "ok, warning, fail, timeout or unknown."}
      output: {type: string}
      detail: {type: string}
      elapsed_ms: {type: number}
      response_ms: {type: number, description: "How long the host took, if the plugin measures that itself."}
      failed_tries: {type: integer, description: "How many tries of this run have failed."}
      failed_output: {type: string, description: "If a retry has worked: the output of the last try that failed."}
