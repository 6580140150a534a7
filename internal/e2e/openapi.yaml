# The operations of the Cluster Linking API (v3), in this project's own words,
# written from what is publicly known about them. Objects are closed, so
# that a member which is not described here is found; servers may send more.
openapi: 3.0.3
info:
  title: Cluster Linking
  version: "3"
  description: The 20 operations on cluster links and mirror topics of one Kafka cluster.
servers:
  - url: https://kafka.example.com/kafka/v3
tags:
  - name: Cluster Linking (v3)
paths:
  /clusters/{cluster_id}/links:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
    get:
      operationId: listKafkaLinks
      tags: [Cluster Linking (v3)]
      summary: Lists all links.
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LinkList"
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
    post:
      operationId: createKafkaLink
      tags: [Cluster Linking (v3)]
      summary: Creates this cluster's half of a link.
      parameters:
        - $ref: "#/components/parameters/LinkNameQuery"
        - $ref: "#/components/parameters/ValidateOnly"
        - $ref: "#/components/parameters/ValidateLink"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/CreateLink"
      responses:
        "204":
          description: Done.
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
  /clusters/{cluster_id}/links/{link_name}:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
      - $ref: "#/components/parameters/LinkName"
    get:
      operationId: getKafkaLink
      tags: [Cluster Linking (v3)]
      summary: Shows a link.
      parameters:
        - $ref: "#/components/parameters/IncludeTasks"
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Link"
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: deleteKafkaLink
      tags: [Cluster Linking (v3)]
      summary: Deletes this cluster's half of a link.
      parameters:
        - $ref: "#/components/parameters/Force"
        - $ref: "#/components/parameters/ValidateOnly"
      responses:
        "200":
          description: Done.
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
  /clusters/{cluster_id}/links/{link_name}/configs:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
      - $ref: "#/components/parameters/LinkName"
    get:
      operationId: listKafkaLinkConfigs
      tags: [Cluster Linking (v3)]
      summary: Lists the configs of a link.
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LinkConfigList"
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
  /clusters/{cluster_id}/links/{link_name}/configs/{config_name}:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
      - $ref: "#/components/parameters/LinkName"
      - $ref: "#/components/parameters/ConfigName"
    get:
      operationId: getKafkaLinkConfigs
      tags: [Cluster Linking (v3)]
      summary: Shows one config of a link.
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LinkConfig"
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
    put:
      operationId: updateKafkaLinkConfig
      tags: [Cluster Linking (v3)]
      summary: Gives one config of a link a value.
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/UpdateLinkConfig"
      responses:
        "204":
          description: Done.
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: deleteKafkaLinkConfig
      tags: [Cluster Linking (v3)]
      summary: Brings back the default of one config of a link.
      responses:
        "204":
          description: Done.
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
  /clusters/{cluster_id}/links/{link_name}/configs:alter:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
      - $ref: "#/components/parameters/LinkName"
    put:
      operationId: updateKafkaLinkConfigBatch
      tags: [Cluster Linking (v3)]
      summary: Changes configs of a link, all or none.
      parameters:
        - $ref: "#/components/parameters/ValidateOnly"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AlterLinkConfigs"
      responses:
        "204":
          description: Done.
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
  /clusters/{cluster_id}/links/{link_name}/mirrors:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
      - $ref: "#/components/parameters/LinkName"
    get:
      operationId: listKafkaMirrorTopicsUnderLink
      tags: [Cluster Linking (v3)]
      summary: Lists the mirror topics of a link.
      parameters:
        - $ref: "#/components/parameters/MirrorStatusQuery"
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MirrorList"
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
    post:
      operationId: createKafkaMirrorTopic
      tags: [Cluster Linking (v3)]
      summary: Creates a mirror topic.
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/CreateMirror"
      responses:
        "204":
          description: Done.
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
  /clusters/{cluster_id}/links/-/mirrors:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
    get:
      operationId: listKafkaMirrorTopics
      tags: [Cluster Linking (v3)]
      summary: Lists the mirror topics of all links.
      parameters:
        - $ref: "#/components/parameters/MirrorStatusQuery"
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MirrorList"
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
  /clusters/{cluster_id}/links/{link_name}/mirrors/{mirror_topic_name}:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
      - $ref: "#/components/parameters/LinkName"
      - $ref: "#/components/parameters/MirrorTopicName"
    get:
      operationId: readKafkaMirrorTopic
      tags: [Cluster Linking (v3)]
      summary: Shows a mirror topic.
      parameters:
        - $ref: "#/components/parameters/IncludeTransitionErrors"
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Mirror"
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
  /clusters/{cluster_id}/links/{link_name}/mirrors:promote:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
      - $ref: "#/components/parameters/LinkName"
    post:
      operationId: updateKafkaMirrorTopicsPromote
      tags: [Cluster Linking (v3)]
      summary: Stops mirroring once everything is copied.
      parameters:
        - $ref: "#/components/parameters/ValidateOnly"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AlterMirrors"
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlterMirrorList"
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
  /clusters/{cluster_id}/links/{link_name}/mirrors:failover:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
      - $ref: "#/components/parameters/LinkName"
    post:
      operationId: updateKafkaMirrorTopicsFailover
      tags: [Cluster Linking (v3)]
      summary: Stops mirroring at once.
      parameters:
        - $ref: "#/components/parameters/ValidateOnly"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AlterMirrors"
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlterMirrorList"
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
  /clusters/{cluster_id}/links/{link_name}/mirrors:pause:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
      - $ref: "#/components/parameters/LinkName"
    post:
      operationId: updateKafkaMirrorTopicsPause
      tags: [Cluster Linking (v3)]
      summary: Pauses mirroring.
      parameters:
        - $ref: "#/components/parameters/ValidateOnly"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AlterMirrors"
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlterMirrorList"
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
  /clusters/{cluster_id}/links/{link_name}/mirrors:resume:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
      - $ref: "#/components/parameters/LinkName"
    post:
      operationId: updateKafkaMirrorTopicsResume
      tags: [Cluster Linking (v3)]
      summary: Resumes mirroring.
      parameters:
        - $ref: "#/components/parameters/ValidateOnly"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AlterMirrors"
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlterMirrorList"
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
  /clusters/{cluster_id}/links/{link_name}/mirrors:reverse-and-start-mirror:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
      - $ref: "#/components/parameters/LinkName"
    post:
      operationId: updateKafkaMirrorTopicsReverseAndStartMirror
      tags: [Cluster Linking (v3)]
      summary: Turns the direction round and starts.
      parameters:
        - $ref: "#/components/parameters/ValidateOnly"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AlterMirrors"
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlterMirrorList"
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
  /clusters/{cluster_id}/links/{link_name}/mirrors:reverse-and-pause-mirror:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
      - $ref: "#/components/parameters/LinkName"
    post:
      operationId: updateKafkaMirrorTopicsReverseAndPauseMirror
      tags: [Cluster Linking (v3)]
      summary: Turns the direction round and pauses.
      parameters:
        - $ref: "#/components/parameters/ValidateOnly"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AlterMirrors"
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlterMirrorList"
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
  /clusters/{cluster_id}/links/{link_name}/mirrors:truncate-and-restore:
    parameters:
      - $ref: "#/components/parameters/ClusterID"
      - $ref: "#/components/parameters/LinkName"
    post:
      operationId: updateKafkaMirrorTopicsTruncateAndRestoreMirror
      tags: [Cluster Linking (v3)]
      summary: Cuts a topic back to where its source stopped, and mirrors that.
      parameters:
        - $ref: "#/components/parameters/ValidateOnly"
        - $ref: "#/components/parameters/IncludePartitionData"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AlterMirrors"
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlterMirrorList"
        4XX:
          $ref: "#/components/responses/Refused"
        5XX:
          $ref: "#/components/responses/Refused"
components:
  responses:
    Refused:
      description: The request was refused, or failed.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
  parameters:
    ClusterID: {name: cluster_id, in: path, required: true, schema: {type: string}}
    LinkName: {name: link_name, in: path, required: true, schema: {type: string}}
    ConfigName: {name: config_name, in: path, required: true, schema: {type: string}}
    MirrorTopicName: {name: mirror_topic_name, in: path, required: true, schema: {type: string}}
    LinkNameQuery: {name: link_name, in: query, required: true, schema: {type: string}}
    ValidateOnly:
      name: validate_only
      in: query
      description: Checks and does nothing; false where it is not given.
      schema: {type: boolean}
    ValidateLink:
      name: validate_link
      in: query
      description: Asks the other cluster; true where it is not given.
      schema: {type: boolean}
    IncludeTasks:
      name: include_tasks
      in: query
      description: Adds the link's tasks; false where it is not given.
      schema: {type: boolean}
    Force:
      name: force
      in: query
      description: Deletes a link that is in use; false where it is not given.
      schema: {type: boolean}
    IncludeTransitionErrors:
      name: include_state_transition_errors
      in: query
      description: Adds why the status does not advance; false where it is not given.
      schema: {type: boolean}
    IncludePartitionData:
      name: include_partition_level_truncation_data
      in: query
      description: Adds what is cut from each partition; false where it is not given.
      schema: {type: boolean}
    MirrorStatusQuery:
      name: mirror_status
      in: query
      description: Keeps the mirror topics of that status; all where it is not given.
      schema: {type: string}
  schemas:
    Error:
      type: object
      additionalProperties: false
      required: [error_code, message]
      properties:
        id: {type: string, maxLength: 255}
        status: {type: string}
        code: {type: string}
        title: {type: string}
        detail: {type: string}
        source:
          type: object
          additionalProperties: false
          properties:
            pointer: {type: string}
            parameter: {type: string}
        error_code: {type: integer, format: int32, minimum: 400, maximum: 59999}
        message: {type: string, nullable: true}
    Metadata:
      type: object
      additionalProperties: false
      required: [self]
      properties:
        self: {type: string}
        resource_name: {type: string, nullable: true}
    ListMetadata:
      type: object
      additionalProperties: false
      required: [self, next]
      properties:
        self: {type: string}
        next: {type: string, nullable: true}
        resource_name: {type: string, nullable: true}
    Config:
      type: object
      required: [name, value]
      properties:
        name: {type: string}
        value: {type: string, nullable: true}
    CreateLink:
      type: object
      properties:
        source_cluster_id: {type: string}
        destination_cluster_id: {type: string}
        remote_cluster_id: {type: string}
        cluster_link_id: {type: string}
        configs: {type: array, items: {$ref: "#/components/schemas/Config"}}
    UpdateLinkConfig:
      type: object
      required: [value]
      properties:
        value: {type: string}
    AlterLinkConfigs:
      type: object
      required: [data]
      properties:
        data:
          type: array
          items:
            type: object
            required: [name]
            properties:
              name: {type: string}
              value: {type: string, nullable: true}
              operation: {type: string, nullable: true}
        validate_only: {type: boolean}
    CreateMirror:
      type: object
      required: [source_topic_name]
      properties:
        source_topic_name: {type: string}
        mirror_topic_name: {type: string}
        replication_factor: {type: integer}
        configs: {type: array, items: {$ref: "#/components/schemas/Config"}}
    AlterMirrors:
      type: object
      properties:
        mirror_topic_names: {type: array, items: {type: string}}
        mirror_topic_name_pattern: {type: string}
    TaskError:
      type: object
      additionalProperties: false
      required: [error_code, error_message]
      properties:
        error_code: {type: string}
        error_message: {type: string}
    Link:
      type: object
      additionalProperties: false
      required: [kind, metadata, link_name, cluster_link_id, topic_names]
      properties:
        kind: {type: string, enum: [KafkaLinkData]}
        metadata: {$ref: "#/components/schemas/Metadata"}
        source_cluster_id: {type: string, nullable: true}
        destination_cluster_id: {type: string, nullable: true}
        remote_cluster_id: {type: string, nullable: true}
        link_name: {type: string}
        link_id: {type: string, pattern: "^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$"}
        cluster_link_id: {type: string, pattern: "^[A-Za-z0-9_-]{22}$"}
        topic_names: {type: array, items: {type: string}}
        link_error: {type: string}
        link_error_message: {type: string, nullable: true}
        link_state: {type: string}
        tasks:
          type: array
          nullable: true
          items:
            type: object
            additionalProperties: false
            required: [task_name, state, errors]
            properties:
              task_name: {type: string}
              state: {type: string}
              errors: {type: array, items: {$ref: "#/components/schemas/TaskError"}}
        category_counts:
          type: array
          nullable: true
          items:
            type: object
            additionalProperties: false
            required: [state_category, count]
            properties:
              state_category: {type: string}
              count: {type: integer, format: int32}
    LinkConfig:
      type: object
      additionalProperties: false
      required: [kind, metadata, cluster_id, name, value, is_default, is_read_only, is_sensitive, source, synonyms, link_name]
      properties:
        kind: {type: string, enum: [KafkaLinkConfigData]}
        metadata: {$ref: "#/components/schemas/Metadata"}
        cluster_id: {type: string}
        name: {type: string}
        value: {type: string, nullable: true}
        is_default: {type: boolean}
        is_read_only: {type: boolean}
        is_sensitive: {type: boolean}
        default: {type: boolean}
        read_only: {type: boolean}
        sensitive: {type: boolean}
        source: {type: string}
        synonyms: {type: array, items: {type: string}}
        link_name: {type: string}
    MirrorLag:
      type: object
      additionalProperties: false
      required: [partition, lag, last_source_fetch_offset]
      properties:
        partition: {type: integer}
        lag: {type: integer, format: int64}
        last_source_fetch_offset: {type: integer, format: int64}
    Mirror:
      type: object
      additionalProperties: false
      required: [kind, metadata, link_name, mirror_topic_name, source_topic_name, num_partitions, mirror_lags, mirror_status, state_time_ms]
      properties:
        kind: {type: string, enum: [KafkaMirrorData]}
        metadata: {$ref: "#/components/schemas/Metadata"}
        link_name: {type: string}
        mirror_topic_name: {type: string}
        source_topic_name: {type: string}
        num_partitions: {type: integer}
        mirror_lags: {type: array, items: {$ref: "#/components/schemas/MirrorLag"}}
        mirror_status: {type: string}
        mirror_topic_error: {type: string}
        state_time_ms: {type: integer, format: int64}
        mirror_state_transition_errors: {type: array, items: {$ref: "#/components/schemas/TaskError"}}
    AlterMirror:
      type: object
      additionalProperties: false
      required: [kind, metadata, mirror_topic_name, error_message, error_code, mirror_lags, messages_truncated, partition_level_truncation_data]
      properties:
        kind: {type: string, enum: [AlterMirrorsData]}
        metadata: {$ref: "#/components/schemas/Metadata"}
        mirror_topic_name: {type: string}
        error_message: {type: string, nullable: true}
        error_code: {type: integer, format: int32, nullable: true}
        mirror_lags: {type: array, items: {$ref: "#/components/schemas/MirrorLag"}}
        messages_truncated: {type: integer, format: int64, nullable: true}
        partition_level_truncation_data:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [partition_id, offset_truncated_to, messages_truncated]
            properties:
              partition_id: {type: integer}
              offset_truncated_to: {type: integer, format: int64}
              messages_truncated: {type: integer, format: int64}
    LinkList:
      type: object
      additionalProperties: false
      required: [kind, metadata, data]
      properties:
        kind: {type: string, enum: [KafkaLinkDataList]}
        metadata: {$ref: "#/components/schemas/ListMetadata"}
        data: {type: array, items: {$ref: "#/components/schemas/Link"}}
    LinkConfigList:
      type: object
      additionalProperties: false
      required: [kind, metadata, data]
      properties:
        kind: {type: string, enum: [KafkaLinkConfigDataList]}
        metadata: {$ref: "#/components/schemas/ListMetadata"}
        data: {type: array, items: {$ref: "#/components/schemas/LinkConfig"}}
    MirrorList:
      type: object
      additionalProperties: false
      required: [kind, metadata, data]
      properties:
        kind: {type: string, enum: [KafkaMirrorDataList]}
        metadata: {$ref: "#/components/schemas/ListMetadata"}
        data: {type: array, items: {$ref: "#/components/schemas/Mirror"}}
    AlterMirrorList:
      type: object
      additionalProperties: false
      required: [kind, metadata, data]
      properties:
        kind: {type: string, enum: [KafkaAlterMirrorsDataList, KafkaPromoteMirror]}
        metadata: {$ref: "#/components/schemas/ListMetadata"}
        data: {type: array, items: {$ref: "#/components/schemas/AlterMirror"}}
