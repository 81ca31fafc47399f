import { memo } from 'react';
import { useTranslation } from 'react-i18next';

import type { PlannedHost } from '../../api/types';
import { MAX_DETAILED_HOSTS } from '../../topology/model';
import { SkipHosts } from '../../topology/SkipHosts';
import { useDomainGroups } from '../../topology/useDomainGroups';
import classes from './what-if.module.css';

type Toggle = (hosts: string[]) => void;

interface HostSwitchProps {
  host: PlannedHost;
  isOff: boolean;
  /** "On" or "Off". Tiles have no room for it. */
  word?: string;
  onToggle: Toggle;
}

const HostSwitch = memo(function HostSwitch({ host: { name, roles }, isOff, word, onToggle }: HostSwitchProps) {
  const className = word ? classes.row : isOff ? `${classes.tile} tone-mark` : classes.tile;
  return (
    <button
      type="button"
      className={className}
      aria-label={word ? undefined : name}
      aria-pressed={isOff}
      title={`${name}: ${roles.join(', ')}`}
      data-host={name}
      data-tone={isOff ? 'bad' : undefined}
      onClick={() => onToggle([name])}
    >
      {word ? (
        <>
          <span>
            <b>{name}</b>
            <small>{roles.join(', ')}</small>
          </span>
          {word}
          <span className={classes.switch} />
        </>
      ) : (
        name
      )}
    </button>
  );
});

interface HostPickerProps {
  hosts: PlannedHost[];
  off: Set<string>;
  onToggle: Toggle;
}

/** A pressed button is a failed host or failure domain. */
export const HostPicker = memo(function HostPicker({ hosts, off, onToggle }: HostPickerProps) {
  const { t } = useTranslation('views');
  const { groups, selector } = useDomainGroups(hosts);
  const isCompact = hosts.length > MAX_DETAILED_HOSTS;
  const [onWord, offWord, allOn, allOff] = [t('whatIf.on'), t('whatIf.off'), t('whatIf.allOn'), t('whatIf.allOff')];
  const list = (
    <div className={isCompact ? classes.tileGroups : classes.groups}>
      {groups.map(({ title, hosts: members }) => {
        const names = members.map(({ name }) => name);
        const isOff = names.every((name) => off.has(name));
        return (
          <div key={title} role="group" aria-label={title ?? t('topology.noDomain')} className={classes.group}>
            {title && (
              <button type="button" className={classes.domain} aria-pressed={isOff} onClick={() => onToggle(names)}>
                <b>{title}</b>
                <span>{isOff ? allOn : allOff}</span>
              </button>
            )}
            <div className={isCompact ? classes.tiles : classes.rows}>
              {members.map((host) => (
                <HostSwitch
                  key={host.name}
                  host={host}
                  isOff={off.has(host.name)}
                  word={isCompact ? undefined : off.has(host.name) ? offWord : onWord}
                  onToggle={onToggle}
                />
              ))}
            </div>
          </div>
        );
      })}
    </div>
  );
  return (
    <>
      {selector}
      {isCompact ? <SkipHosts>{list}</SkipHosts> : list}
    </>
  );
});
