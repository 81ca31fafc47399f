import { useTranslation } from 'react-i18next';

import classes from './roles.module.css';

interface Props {
  id?: string;
  known: string[];
  value: string[];
  onChange: (roles: string[]) => void;
}

/** A misspelt role is offered too, so that it can be switched off. */
export function RolePicker({ id, known, value, onChange }: Props) {
  const { t } = useTranslation('design');
  const descriptions: Record<string, string> = t('roles', { returnObjects: true });
  return (
    <div id={id} role="group" tabIndex={-1} aria-label={t('form.hostRoles')} className={classes.roles}>
      {[...new Set([...known, ...value])].map((role) => (
        <label key={role} title={known.includes(role) ? descriptions[role] : undefined}>
          <input
            type="checkbox"
            checked={value.includes(role)}
            onChange={(event) =>
              onChange(event.target.checked ? [...value, role] : value.filter((each) => each !== role))
            }
          />
          {role}
        </label>
      ))}
    </div>
  );
}
