-- The data of a cluster, and one procedure for each change of it.

create table pglog.topics (
    name    text primary key,
    id      uuid not null default gen_random_uuid(), -- shows that a topic was replaced
    configs jsonb not null,
    state   bytea                                    -- belongs to the Copier
);

-- A partition stores its start and end, because any offset may lack a record.
create table pglog.partitions (
    id           bigint primary key generated always as identity,
    topic        text not null references pglog.topics on delete cascade,
    number       integer not null,
    start_offset bigint not null default 0,
    end_offset   bigint not null default 0,
    unique (topic, number)
);

create table pglog.records (
    partition_id  bigint references pglog.partitions on delete cascade,
    record_offset bigint,
    unix_milli    bigint not null,
    data          bytea not null,
    primary key (partition_id, record_offset)
);

create table pglog.group_offsets (
    partition_id bigint references pglog.partitions on delete cascade,
    group_name   text,
    next_offset  bigint not null,
    metadata     text not null,
    primary key (partition_id, group_name)
);

create table pglog.acls (acl jsonb primary key);

create function pglog.check_topic(_topic text) returns boolean language plpgsql stable as $$
begin
    if not exists (select from pglog.topics where name = _topic) then
        raise '%', _topic using errcode = 'LG002';
    end if;
    return true;
end $$;

create function pglog.find_partition(_topic text, _partition bigint) returns bigint language plpgsql stable as $$
declare
    _id bigint := (select id from pglog.partitions where topic = _topic and number = _partition);
begin
    if _id is null then
        raise '%-%', _topic, _partition using errcode = 'LG002';
    end if;
    return _id;
end $$;

create procedure pglog.grow(_owner bigint, _topic text, _partitions integer, _configs jsonb) language plpgsql as $$
begin
    call pglog.begin_change(_owner);
    insert into pglog.topics (name, configs) values (_topic, coalesce(_configs, '{}')) on conflict do nothing;
    insert into pglog.partitions (topic, number) select _topic, generate_series(0, _partitions - 1) on conflict do nothing;
end $$;

create procedure pglog.delete_topic(_owner bigint, _topic text) language plpgsql as $$
begin
    call pglog.begin_change(_owner);
    delete from pglog.topics where name = _topic;
end $$;

create procedure pglog.alter_configs(_owner bigint, _topic text, _changes jsonb) language plpgsql as $$
begin
    call pglog.begin_change(_owner);
    perform pglog.check_topic(_topic);
    update pglog.topics set configs = jsonb_strip_nulls(configs || coalesce(_changes, '{}')) where name = _topic;
end $$;

create procedure pglog.save_state(_owner bigint, _topic text, _state bytea) language plpgsql as $$
begin
    call pglog.begin_change(_owner);
    perform pglog.check_topic(_topic);
    update pglog.topics set state = _state where name = _topic;
end $$;

-- The lock on the partition's row orders the producers, and a record becomes visible together with the new end.
create procedure pglog.produce(_owner bigint, _topic text, _partition bigint, _unix_milli bigint, _data bytea)
language plpgsql as $$
declare
    _id     bigint;
    _offset bigint;
begin
    call pglog.begin_change(_owner);
    _id := pglog.find_partition(_topic, _partition);
    update pglog.partitions set end_offset = end_offset + 1 where id = _id returning end_offset - 1 into _offset;
    insert into pglog.records values (_id, _offset, _unix_milli, _data);
end $$;

-- The first two arrays have an element for each partition, and the others for each record.
create procedure pglog.append(
    _owner bigint, _topic text, _partitions integer[], _ends bigint[],
    _record_partitions integer[], _offsets bigint[], _unix_millis bigint[], _data bytea[]
) language plpgsql as $$
declare
    _id bigint;
begin
    call pglog.begin_change(_owner);
    for i in 1 .. coalesce(cardinality(_partitions), 0) loop
        _id := pglog.find_partition(_topic, _partitions[i]);
        update pglog.partitions set end_offset = _ends[i] where id = _id;
    end loop;

    insert into pglog.records
    select p.id, r.record_offset, r.unix_milli, r.data
    from unnest(_record_partitions, _offsets, _unix_millis, _data) as r (number, record_offset, unix_milli, data)
    join pglog.partitions p on p.topic = _topic and p.number = r.number;
end $$;

create procedure pglog.trim(_owner bigint, _topic text, _partition bigint, _start bigint) language plpgsql as $$
declare
    _id bigint;
begin
    call pglog.begin_change(_owner);
    _id := pglog.find_partition(_topic, _partition);
    update pglog.partitions set start_offset = greatest(start_offset, _start), end_offset = greatest(end_offset, _start)
    where id = _id;
    delete from pglog.records where partition_id = _id and record_offset < _start;
end $$;

create procedure pglog.cut(_owner bigint, _topic text, _partition bigint, _end bigint) language plpgsql as $$
declare
    _id bigint;
begin
    call pglog.begin_change(_owner);
    _id := pglog.find_partition(_topic, _partition);
    update pglog.partitions set start_offset = least(start_offset, _end), end_offset = _end where id = _id;
    delete from pglog.records where partition_id = _id and record_offset >= _end;
end $$;

create procedure pglog.commit_offsets(
    _owner bigint, _topic text, _partitions integer[], _groups text[], _offsets bigint[], _metadata text[]
) language plpgsql as $$
begin
    call pglog.begin_change(_owner);
    insert into pglog.group_offsets
    select pglog.find_partition(_topic, number), group_name, next_offset, metadata
    from unnest(_partitions, _groups, _offsets, _metadata) as o (number, group_name, next_offset, metadata)
    on conflict (partition_id, group_name) do update set next_offset = excluded.next_offset, metadata = excluded.metadata;
end $$;

create procedure pglog.lower_offsets(_owner bigint, _topic text, _ends bigint[]) language plpgsql as $$
begin
    call pglog.begin_change(_owner);
    update pglog.group_offsets set next_offset = _ends[p.number + 1]
    from pglog.partitions p
    where p.topic = _topic and partition_id = p.id and next_offset > _ends[p.number + 1];
end $$;

create procedure pglog.alter_acls(_owner bigint, _create jsonb, _remove jsonb) language plpgsql as $$
begin
    call pglog.begin_change(_owner);
    insert into pglog.acls select jsonb_array_elements(_create) on conflict do nothing;
    delete from pglog.acls where acl in (select jsonb_array_elements(_remove));
end $$;
